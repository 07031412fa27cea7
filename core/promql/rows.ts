import { getOrInsert } from "../base/maps.js";
import type { Labels } from "./labels.js";

export interface Grouping {
  /** The group of each row. */
  readonly groupByRow: Int32Array;
  /** The distinct labels of the groups. */
  readonly groups: Rows;
}

/** The result of matching two vectors. Matching rows are assigned to the same group. */
export interface Join {
  readonly left: Int32Array;
  readonly right: Int32Array;
  readonly groupCount: number;
  /** Labels of the groups that occur on the left side. These groups are numbered first. */
  readonly leftGroups: Rows;
}

/**
 * The labels of a vector's rows, without metric names. Groupings and joins depend only on labels, so they are cached
 * here. This benefits triggers, which repeat the same operations on every frame.
 */
export class Rows {
  readonly labels: readonly Labels[];
  readonly #groupings = new Map<string, Grouping>();
  readonly #joins = new Map<string, WeakMap<Rows, Join>>();
  readonly #unions = new WeakMap<Rows, Grouping>();
  readonly #indicesIn = new WeakMap<Rows, Int32Array>();

  constructor(labels: readonly Labels[]) {
    this.labels = labels;
  }

  get count(): number {
    return this.labels.length;
  }

  /** Returns, for each row, the index of the row in `other` that has the same labels, or -1 if there is none. */
  findIndicesIn(other: Rows): Int32Array {
    return getOrInsert(this.#indicesIn, other, () => {
      const rowByKey = new Map(other.labels.map(({ key }, row) => [key, row]));
      return Int32Array.from(this.labels, ({ key }) => rowByKey.get(key) ?? -1);
    });
  }

  /** Groups rows by the given labels, or by all labels except those. */
  group(by: "only" | "without", names: readonly string[]): Grouping {
    return getOrInsert(this.#groupings, `${by}\0${names.join("\0")}`, () => {
      const set = new Set(names);
      return groupRows(this, by === "only" ? (labels) => labels.only(set) : (labels) => labels.without(set));
    });
  }

  /** Merges rows that have the same labels and differ only in their metric name. */
  distinct(): Grouping {
    return this.group("without", []);
  }

  join(other: Rows, by: "only" | "without", names: readonly string[]): Join {
    const joins = getOrInsert(this.#joins, `${by}\0${names.join("\0")}`, () => new WeakMap());
    return getOrInsert(joins, other, () => joinGroups(this.group(by, names), other.group(by, names)));
  }

  /**
   * Returns these rows, followed by the rows that appear only in `other`. `groupByRow` has an entry for each row of
   * `other`.
   */
  union(other: Rows): Grouping {
    return getOrInsert(this.#unions, other, () => {
      const labels = [...this.labels];
      const groupByRow = other.findIndicesIn(this).map((index, row) => {
        return index === -1 ? labels.push(other.labels[row] as Labels) - 1 : index;
      });
      return { groupByRow, groups: labels.length > this.count ? new Rows(labels) : this };
    });
  }
}

export const NO_ROWS = new Rows([]);

function groupRows(rows: Rows, project: (labels: Labels) => Labels): Grouping {
  const groupByRow = new Int32Array(rows.count);
  const groups: Labels[] = [];
  const byKey = new Map<string, number>();
  let isSame = true;
  rows.labels.forEach((labels, row) => {
    const projected = project(labels);
    if (projected !== labels) isSame = false;
    groupByRow[row] = getOrInsert(byKey, projected.key, () => groups.push(projected) - 1);
  });
  // If the rows are unchanged, return the same object, so that its cached groupings and matches can be reused.
  return { groupByRow, groups: isSame && groups.length === rows.count ? rows : new Rows(groups) };
}

function joinGroups(a: Grouping, b: Grouping): Join {
  const leftGroups = a.groups;
  if (a.groups === b.groups) return { left: a.groupByRow, right: b.groupByRow, groupCount: a.groups.count, leftGroups };
  const byKey = new Map(a.groups.labels.map(({ key }, group) => [key, group]));
  let groupCount = a.groups.count;
  const translated = b.groups.labels.map(({ key }) => byKey.get(key) ?? groupCount++);
  const right = b.groupByRow.map((group) => translated[group] as number);
  return { left: a.groupByRow, right, groupCount, leftGroups };
}
