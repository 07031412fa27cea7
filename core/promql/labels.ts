/** The labels that identify a series, except the metric name, which is stored separately (see vector.ts). */

/** The label that holds the metric name in PromQL. */
export const METRIC_NAME = "__name__";

/** An immutable set of labels. An empty value is equivalent to a missing label. */
export class Labels {
  /** Alternating names and values, sorted by name. */
  readonly pairs: readonly string[];
  #key: string | undefined;

  private constructor(pairs: readonly string[]) {
    this.pairs = pairs;
  }

  static of(labels: Readonly<Record<string, string>> | Iterable<readonly [string, string]>): Labels {
    const entries = Symbol.iterator in labels ? [...labels] : Object.entries(labels);
    const retained = entries.filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
    return new Labels(retained.flat());
  }

  /** A string key. Two label sets have the same key if and only if they are equal. */
  get key(): string {
    this.#key ??= buildKey(this.pairs);
    return this.#key;
  }

  /** Returns the value of a label, or "" if there is no such label. */
  get(name: string): string {
    const { pairs } = this;
    for (let i = 0; i < pairs.length; i += 2) if (pairs[i] === name) return pairs[i + 1] as string;
    return "";
  }

  *entries(): Generator<readonly [name: string, value: string]> {
    for (let i = 0; i < this.pairs.length; i += 2) yield [this.pairs[i] as string, this.pairs[i + 1] as string];
  }

  /** Returns only the labels with these names. */
  only(names: ReadonlySet<string>): Labels {
    return this.#filter((name) => names.has(name));
  }

  /** Returns all labels except those with these names. */
  without(names: ReadonlySet<string>): Labels {
    return this.#filter((name) => !names.has(name));
  }

  /** Returns a copy with one label set. An empty value removes the label. */
  with(name: string, value: string): Labels {
    if (this.get(name) === value) return this;
    return Labels.of([...this.without(new Set([name])).entries(), [name, value] as const]);
  }

  /** Adds labels, and replaces existing ones with the same names. */
  withAll(pairs: readonly (readonly [name: string, value: string])[]): Labels {
    if (pairs.every(([name, value]) => this.get(name) === value)) return this;
    return Labels.of(new Map([...this.entries(), ...pairs]));
  }

  #filter(shouldKeep: (name: string) => boolean): Labels {
    const retained: string[] = [];
    for (const [name, value] of this.entries()) if (shouldKeep(name)) retained.push(name, value);
    if (retained.length === this.pairs.length) return this;
    return new Labels(retained);
  }

  toObject(): Record<string, string> {
    return Object.fromEntries(this.entries());
  }
}

export const NO_LABELS = Labels.of([]);

/**
 * Builds a key in which each part is prefixed with its length, so that different label sets never have the same key.
 */
function buildKey(pairs: readonly string[]): string {
  let key = "";
  for (const part of pairs) key += `${part.length}:${part}`;
  return key;
}
