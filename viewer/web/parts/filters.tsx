/** Filters above a list. */
import type { ComponentChildren } from "preact";
import { linkHere, parameter } from "../frame/address.js";

interface SearchProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (text: string) => void;
}

export function SearchField({ label, value, onInput }: SearchProps) {
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      spellcheck={false}
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  );
}

interface StateChoiceProps<S extends string> {
  readonly titles: Readonly<Record<S, string>>;
  readonly countOf: (state: S) => ComponentChildren;
}

/** Filters a list by state; the choice is kept in the address. */
export function StateChoice<S extends string>({ titles, countOf }: StateChoiceProps<S>) {
  const chosen = chosenState(titles);
  return (
    <nav class="choices" aria-label="State">
      <a href={linkHere({ state: undefined })} aria-current={chosen === undefined ? "true" : undefined}>
        All
      </a>
      {(Object.keys(titles) as S[]).map((state) => (
        <a
          key={state}
          href={linkHere({ state })}
          aria-current={chosen === state ? "true" : undefined}
          data-testid={`show-${state}`}
        >
          {titles[state]} <b>{countOf(state)}</b>
        </a>
      ))}
    </nav>
  );
}

export function chosenState<S extends string>(titles: Readonly<Record<S, string>>): S | undefined {
  const state = parameter("state") ?? "";
  return Object.hasOwn(titles, state) ? (state as S) : undefined;
}
