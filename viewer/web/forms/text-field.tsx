export const TEXT_LENGTH_MAX = 500;

interface Props {
  readonly label: string;
  readonly value: string;
  readonly onInput: (text: string) => void;
  /** Defaults to a reminder that everyone can read the text. */
  readonly placeholder?: string | undefined;
  readonly spellcheck?: boolean;
  readonly lengthMax?: number;
  /** Whether to autofocus the field on devices with a mouse. */
  readonly isFirst?: boolean;
}

/** Focuses the field, except on phones, where the keyboard would hide the form. */
function focus(field: HTMLInputElement | null): void {
  if (matchMedia("(pointer: fine)").matches) field?.focus({ preventScroll: true });
}

/** A single-line text input with its label. */
export function TextField({ label, value, onInput, placeholder, spellcheck = true, lengthMax, isFirst }: Props) {
  return (
    <label>
      {label}
      <input
        ref={isFirst ? focus : null}
        type="text"
        value={value}
        maxLength={lengthMax}
        placeholder={placeholder ?? "visible to all users"}
        spellcheck={spellcheck}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
    </label>
  );
}
