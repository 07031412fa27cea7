/** A line of text with its label. */

export const TEXT_LENGTH_MAX = 500;

interface Props {
  readonly label: string;
  readonly value: string;
  readonly onInput: (text: string) => void;
  /** By default a reminder that everybody can read it. */
  readonly placeholder?: string | undefined;
  readonly spellcheck?: boolean;
  readonly lengthMax?: number;
  /** Takes the focus on devices with a mouse. */
  readonly isFirst?: boolean;
}

/** Not on phones, where the keyboard would hide the form. */
function focus(field: HTMLInputElement | null): void {
  if (matchMedia("(pointer: fine)").matches) field?.focus({ preventScroll: true });
}

export function TextField({ label, value, onInput, placeholder, spellcheck = true, lengthMax, isFirst }: Props) {
  return (
    <label>
      {label}
      <input
        ref={isFirst ? focus : null}
        type="text"
        value={value}
        maxLength={lengthMax}
        placeholder={placeholder ?? "shown to everybody"}
        spellcheck={spellcheck}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
    </label>
  );
}
