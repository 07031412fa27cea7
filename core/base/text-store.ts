/** Persists a single string across restarts. */
export interface TextStore {
  /** Returns the saved string, or "" if nothing has been saved. */
  load(): string;
  /**
   * Replaces the saved string.
   * @throws if the write fails, in which case the old string is preserved
   */
  save(text: string): void;
}

interface Schema<T> {
  /**
   * Validates a value.
   * @throws if the value does not match
   */
  parse(value: unknown): T;
}

/**
 * Returns the entries of the saved JSON object, or no entries if the store is empty or its contents do not match the
 * schema.
 */
export function loadEntries<T>(store: TextStore | undefined, schema: Schema<Record<string, T>>): [string, T][] {
  const text = store?.load() ?? "";
  try {
    return Object.entries(schema.parse(JSON.parse(text)));
  } catch {
    return [];
  }
}
