/** Filter controls shown above a list. */
import type { ComponentChildren } from "preact";
import { getParameter, linkToCurrentPage } from "../frame/address.js";

interface SearchProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (text: string) => void;
}

/** A search input whose label doubles as its placeholder. */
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
  readonly renderCount: (state: S) => ComponentChildren;
}

/** Filters a list by state. The selection is stored in the URL. */
export function StateChoice<S extends string>({ titles, renderCount }: StateChoiceProps<S>) {
  const selected = getSelectedState(titles);
  return (
    <nav class="choices" aria-label="State">
      <a href={linkToCurrentPage({ state: undefined })} aria-current={selected === undefined ? "true" : undefined}>
        All
      </a>
      {(Object.keys(titles) as S[]).map((state) => (
        <a
          key={state}
          href={linkToCurrentPage({ state })}
          aria-current={selected === state ? "true" : undefined}
          data-testid={`show-${state}`}
        >
          {titles[state]} <b>{renderCount(state)}</b>
        </a>
      ))}
    </nav>
  );
}

/** Returns the state selected in the URL, or undefined if it is not a key of `titles`. */
export function getSelectedState<S extends string>(titles: Readonly<Record<S, string>>): S | undefined {
  const state = getParameter("state") ?? "";
  return Object.hasOwn(titles, state) ? (state as S) : undefined;
}
