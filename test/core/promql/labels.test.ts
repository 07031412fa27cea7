import fc from "fast-check";
import { expect, test } from "vitest";
import { Labels, NO_LABELS } from "../../../core/promql/labels.js";
import { Rows } from "../../../core/promql/rows.js";

const given = fc.dictionary(fc.constantFrom("a", "b", "c", "d:e"), fc.constantFrom("", "1", "11", "1:a", "x"));

test("labels are equal if their contents are, in any order", () => {
  fc.assert(
    fc.property(given, given, (one, other) => {
      const kept = (labels: object) =>
        Object.entries(labels)
          .filter(([, value]) => value !== "")
          .sort();
      const [a, b] = [Labels.of(one), Labels.of(Object.entries(other).reverse())];
      expect(Object.entries(a.toObject())).toEqual(kept(one));
      expect(a.key === b.key).toBe(JSON.stringify(kept(one)) === JSON.stringify(kept(other)));
      expect(a.with("b", "2").toObject()).toEqual({ ...a.toObject(), b: "2" });
      expect(a.with("b", "").get("b")).toBe("");
      const some = new Set(["a", "c"]);
      expect([...a.only(some).entries(), ...a.without(some).entries()].sort()).toEqual(kept(one));
    }),
  );
});

test("operations without an effect return the same object", () => {
  const labels = Labels.of({ a: "1" });
  expect([labels.with("a", "1"), labels.without(new Set(["b"])), labels.only(new Set(["a"]))]).toEqual([
    labels,
    labels,
    labels,
  ]);
  expect(Labels.of({ a: "" })).toEqual(NO_LABELS);
});

const rowsOf = (...labels: Record<string, string>[]) => new Rows(labels.map((one) => Labels.of(one)));

test.each<["only" | "without", string[], number[], object[]]>([
  ["only", ["a"], [0, 0, 1], [{ a: "1" }, {}]],
  ["without", ["a"], [0, 1, 0], [{ b: "1" }, { b: "2" }]],
  ["only", [], [0, 0, 0], [{}]],
  ["without", [], [0, 1, 2], [{ a: "1", b: "1" }, { a: "1", b: "2" }, { b: "1" }]],
])("grouped by %s %j", (by, names, groupOf, labels) => {
  const rows = rowsOf({ a: "1", b: "1" }, { a: "1", b: "2" }, { b: "1" });
  const grouping = rows.group(by, names);
  expect([...grouping.groupOf]).toEqual(groupOf);
  expect(grouping.groups.labels.map((one) => one.toObject())).toEqual(labels);
  expect(rows.group(by, names)).toBe(grouping);
});

test("matching rows have the same group, and those of the left have the lowest numbers", () => {
  const [left, right] = [rowsOf({ a: "1" }, { a: "2" }), rowsOf({ a: "3" }, { a: "2" }, { a: "4" })];
  const join = left.join(right, "only", ["a"]);
  expect([[...join.left], [...join.right], join.groupCount]).toEqual([[0, 1], [2, 1, 3], 4]);
  expect(left.join(right, "only", ["a"])).toBe(join);
});

test("a union contains the rows of the left, then new ones of the right", () => {
  const [left, right] = [rowsOf({ a: "1" }, { a: "2" }), rowsOf({ a: "3" }, { a: "2" })];
  const { groups, groupOf } = left.union(right);
  expect([groups.labels.map((labels) => labels.get("a")), [...groupOf]]).toEqual([
    ["1", "2", "3"],
    [2, 1],
  ]);
  expect(left.union(rowsOf({ a: "2" })).groups).toBe(left);
});
