/** The labels that identify a series, except the metric's name, which is stored separately (vector.ts). */

/** Label for the metric's name in PromQL. */
export const METRIC_NAME = "__name__";

/** Immutable. An empty value is equivalent to a missing label. */
export class Labels {
  /** Name, value, name, value ..., sorted by name. */
  readonly pairs: readonly string[];
  #key: string | undefined;

  private constructor(pairs: readonly string[]) {
    this.pairs = pairs;
  }

  static of(labels: Readonly<Record<string, string>> | Iterable<readonly [string, string]>): Labels {
    const entries = Symbol.iterator in labels ? [...labels] : Object.entries(labels);
    const kept = entries.filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
    return new Labels(kept.flat());
  }

  /** Equal if and only if the labels are. */
  get key(): string {
    this.#key ??= keyOf(this.pairs);
    return this.#key;
  }

  /** @returns "" if there is no such label */
  get(name: string): string {
    const { pairs } = this;
    for (let i = 0; i < pairs.length; i += 2) if (pairs[i] === name) return pairs[i + 1] as string;
    return "";
  }

  *entries(): Generator<readonly [name: string, value: string]> {
    for (let i = 0; i < this.pairs.length; i += 2) yield [this.pairs[i] as string, this.pairs[i + 1] as string];
  }

  /** @returns only the labels with these names */
  only(names: ReadonlySet<string>): Labels {
    return this.#filter((name) => names.has(name));
  }

  /** @returns the labels except those with these names */
  without(names: ReadonlySet<string>): Labels {
    return this.#filter((name) => !names.has(name));
  }

  /** @param value "" removes the label */
  with(name: string, value: string): Labels {
    if (this.get(name) === value) return this;
    return Labels.of([...this.without(new Set([name])).entries(), [name, value] as const]);
  }

  /** Adds labels, and replaces existing ones with the same names. */
  withAll(pairs: readonly (readonly [name: string, value: string])[]): Labels {
    if (pairs.every(([name, value]) => this.get(name) === value)) return this;
    return Labels.of(new Map([...this.entries(), ...pairs]));
  }

  #filter(isWanted: (name: string) => boolean): Labels {
    const kept: string[] = [];
    for (const [name, value] of this.entries()) if (isWanted(name)) kept.push(name, value);
    if (kept.length === this.pairs.length) return this;
    return new Labels(kept);
  }

  toObject(): Record<string, string> {
    return Object.fromEntries(this.entries());
  }
}

export const NO_LABELS = Labels.of([]);

/** Each part is preceded by its length, so that different labels never have the same key. */
function keyOf(pairs: readonly string[]): string {
  let key = "";
  for (const part of pairs) key += `${part.length}:${part}`;
  return key;
}
