import { useState } from "preact/hooks";

/**
 * Stores what the user types into a form. The draft outlives the form, so it survives live updates, sign-ins and
 * reloads.
 * @param name identifies the form and its subject
 * @returns the draft, a function to replace it, and a function to discard it after submission
 */
export function useDraft<T>(name: string, initial: T): [draft: T, write: (next: T) => void, discard: () => void] {
  const key = `grate-draft ${name}`;
  const [draft, setDraft] = useState((): T => JSON.parse(sessionStorage.getItem(key) ?? "null") ?? initial);
  const write = (next: T) => {
    sessionStorage.setItem(key, JSON.stringify(next));
    setDraft(next);
  };
  return [draft, write, () => sessionStorage.removeItem(key)];
}
