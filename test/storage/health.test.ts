import { expect, test } from "vitest";
import { listLaggingStores } from "../../storage/health.js";

test.each<[string, Record<string, number>[], number]>([
  ["no stores", [], 0],
  ["stores that are at most ten minutes behind", [{ files: 7 }, { behindMs: 0 }, { behindMs: 600_000 }], 0],
  ["a store that is more than ten minutes behind", [{ behindMs: 600_001 }, { files: 7 }], 1],
])("lists lagging stores given %s", (_, counters, expected) => {
  expect(
    listLaggingStores(counters.map((storeCounters) => ({ store: "s", message: "", counters: storeCounters }))),
  ).toHaveLength(expected);
});
