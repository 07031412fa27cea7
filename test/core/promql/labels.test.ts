import fc from "fast-check";
import { expect, test } from "vitest";
import { Labels, NO_LABELS } from "../../../core/promql/labels.js";
import { Rows } from "../../../core/promql/rows.js";

const arbitraryLabels = fc.dictionary(
  fc.constantFrom("a", "b", "c", "d:e"),
  fc.constantFrom("", "1", "11", "1:a", "x"),
);

test("label sets with the same contents are equal regardless of order", () => {
  fc.assert(
    fc.property(arbitraryLabels, arbitraryLabels, (entry, other) => {
      const normalize = (labels: object) =>
        Object.entries(labels)
          .filter(([, value]) => value !== "")
          .sort();
      const [a, b] = [Labels.of(entry), Labels.of(Object.entries(other).reverse())];
      expect(Object.entries(a.toObject())).toEqual(normalize(entry));
      expect(a.key === b.key).toBe(JSON.stringify(normalize(entry)) === JSON.stringify(normalize(other)));
      expect(a.with("b", "2").toObject()).toEqual({ ...a.toObject(), b: "2" });
      expect(a.with("b", "").get("b")).toBe("");
      const subset = new Set(["a", "c"]);
      expect([...a.only(subset).entries(), ...a.without(subset).entries()].sort()).toEqual(normalize(entry));
    }),
  );
});

test("no-op operations return the same object", () => {
  const labels = Labels.of({ a: "1" });
  expect([labels.with("a", "1"), labels.without(new Set(["b"])), labels.only(new Set(["a"]))]).toEqual([
    labels,
    labels,
    labels,
  ]);
  expect(Labels.of({ a: "" })).toEqual(NO_LABELS);
});

const createRows = (...labels: Record<string, string>[]) => new Rows(labels.map((entry) => Labels.of(entry)));

test.each<["only" | "without", string[], number[], object[]]>([
  ["only", ["a"], [0, 0, 1], [{ a: "1" }, {}]],
  ["without", ["a"], [0, 1, 0], [{ b: "1" }, { b: "2" }]],
  ["only", [], [0, 0, 0], [{}]],
  ["without", [], [0, 1, 2], [{ a: "1", b: "1" }, { a: "1", b: "2" }, { b: "1" }]],
])("groups rows in mode %s by the labels %j", (by, names, groupByRow, labels) => {
  const rows = createRows({ a: "1", b: "1" }, { a: "1", b: "2" }, { b: "1" });
  const grouping = rows.group(by, names);
  expect([...grouping.groupByRow]).toEqual(groupByRow);
  expect(grouping.groups.labels.map((entry) => entry.toObject())).toEqual(labels);
  expect(rows.group(by, names)).toBe(grouping);
});

test("matching rows share a group, and left-hand groups are numbered first", () => {
  const [left, right] = [createRows({ a: "1" }, { a: "2" }), createRows({ a: "3" }, { a: "2" }, { a: "4" })];
  const join = left.join(right, "only", ["a"]);
  expect([[...join.left], [...join.right], join.groupCount]).toEqual([[0, 1], [2, 1, 3], 4]);
  expect(left.join(right, "only", ["a"])).toBe(join);
});

test("a union contains the left-hand rows followed by new right-hand rows", () => {
  const [left, right] = [createRows({ a: "1" }, { a: "2" }), createRows({ a: "3" }, { a: "2" })];
  const { groups, groupByRow } = left.union(right);
  expect([groups.labels.map((labels) => labels.get("a")), [...groupByRow]]).toEqual([
    ["1", "2", "3"],
    [2, 1],
  ]);
  expect(left.union(createRows({ a: "2" })).groups).toBe(left);
});
