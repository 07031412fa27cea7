interface SelectProps<V extends string> {
  readonly value: V;
  readonly options: readonly (readonly [value: V, text: string])[];
  readonly onChoose: (value: V) => void;
  /** Accessible name, if there is no visible label. */
  readonly label?: string;
  readonly class?: string;
  readonly testId?: string;
}

/** A select element with string values. */
export function Select<V extends string>({
  value,
  options,
  onChoose,
  label,
  class: className,
  testId,
}: SelectProps<V>) {
  return (
    <select
      class={className}
      aria-label={label}
      data-testid={testId}
      value={value}
      onChange={(event) => onChoose(event.currentTarget.value as V)}
    >
      {options.map(([name, text]) => (
        <option key={name} value={name}>
          {text}
        </option>
      ))}
    </select>
  );
}
