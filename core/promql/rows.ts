/**
 * The labels of a vector's rows, without metric names. Groups and matches with other vectors depend only on labels, so they are
 * calculated once and stored here: triggers need the same ones at each frame.
 */
import { getOrInsert } from "../base/maps.js";
import type { Labels } from "./labels.js";

export interface Grouping {
  /** The group of each row. */
  readonly groupOf: Int32Array;
  /** The distinct labels of the groups. */
  readonly groups: Rows;
}

/** Matching rows of two vectors have the same group. */
export interface Join {
  readonly left: Int32Array;
  readonly right: Int32Array;
  readonly groupCount: number;
  /** Labels of the groups that occur on the left, which have the lowest numbers. */
  readonly leftGroups: Rows;
}

export class Rows {
  readonly labels: readonly Labels[];
  readonly #groupings = new Map<string, Grouping>();
  readonly #joins = new Map<string, WeakMap<Rows, Join>>();
  readonly #unions = new WeakMap<Rows, Grouping>();
  readonly #placesIn = new WeakMap<Rows, Int32Array>();

  constructor(labels: readonly Labels[]) {
    this.labels = labels;
  }

  get count(): number {
    return this.labels.length;
  }

  /** @returns for each row, the index of the same labels in the other rows, or -1 */
  placesIn(other: Rows): Int32Array {
    return getOrInsert(this.#placesIn, other, () => {
      const rowByKey = new Map(other.labels.map(({ key }, row) => [key, row]));
      return Int32Array.from(this.labels, ({ key }) => rowByKey.get(key) ?? -1);
    });
  }

  /** Groups rows by these labels, or by all others. */
  group(by: "only" | "without", names: readonly string[]): Grouping {
    return getOrInsert(this.#groupings, `${by}\0${names.join("\0")}`, () => {
      const set = new Set(names);
      return groupRows(this, by === "only" ? (labels) => labels.only(set) : (labels) => labels.without(set));
    });
  }

  /** Merges rows with the same labels, which differ only in the metric's name. */
  distinct(): Grouping {
    return this.group("without", []);
  }

  join(other: Rows, by: "only" | "without", names: readonly string[]): Join {
    const joins = getOrInsert(this.#joins, `${by}\0${names.join("\0")}`, () => new WeakMap());
    return getOrInsert(joins, other, () => joinGroups(this.group(by, names), other.group(by, names)));
  }

  /** These rows, then those of `other` that are not among them. `groupOf` has an entry for each row of `other`. */
  union(other: Rows): Grouping {
    return getOrInsert(this.#unions, other, () => {
      const labels = [...this.labels];
      const groupOf = other.placesIn(this).map((place, row) => {
        return place === -1 ? labels.push(other.labels[row] as Labels) - 1 : place;
      });
      return { groupOf, groups: labels.length > this.count ? new Rows(labels) : this };
    });
  }
}

export const NO_ROWS = new Rows([]);

function groupRows(rows: Rows, labelsOf: (labels: Labels) => Labels): Grouping {
  const groupOf = new Int32Array(rows.count);
  const groups: Labels[] = [];
  const byKey = new Map<string, number>();
  let isSame = true;
  rows.labels.forEach((labels, row) => {
    const wanted = labelsOf(labels);
    if (wanted !== labels) isSame = false;
    groupOf[row] = getOrInsert(byKey, wanted.key, () => groups.push(wanted) - 1);
  });
  // Unchanged rows stay the same object, so that their stored groups and matches can be reused.
  return { groupOf, groups: isSame && groups.length === rows.count ? rows : new Rows(groups) };
}

function joinGroups(a: Grouping, b: Grouping): Join {
  const leftGroups = a.groups;
  if (a.groups === b.groups) return { left: a.groupOf, right: b.groupOf, groupCount: a.groups.count, leftGroups };
  const byKey = new Map(a.groups.labels.map(({ key }, group) => [key, group]));
  let groupCount = a.groups.count;
  const translated = b.groups.labels.map(({ key }) => byKey.get(key) ?? groupCount++);
  const right = b.groupOf.map((group) => translated[group] as number);
  return { left: a.groupOf, right, groupCount, leftGroups };
}
