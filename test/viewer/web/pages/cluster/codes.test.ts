import { describe, expect, test } from "vitest";
import {
  BLANK,
  computeCodes,
  createEncoder,
  DOWN,
  LEVELS,
  LOWEST_LEVEL,
  OVER_LIMIT,
  PLANNED_DOWN,
  UNKNOWN,
} from "../../../../../viewer/web/pages/cluster/carpet/codes.js";
import { chooseScale } from "../../../../../viewer/web/pages/cluster/carpet/scale.js";

const FULL = LOWEST_LEVEL + LEVELS - 1;

describe("a host's codes", () => {
  const steps = { startMs: 0, stepMs: 60_000, count: 5, isComplete: true };
  const hosts = ["n1", "n2", "n3", "n4"];
  const options = { hosts, cores: [8, 8, 8, 8], scale: chooseScale("load_one", " ", []) };
  const toRows = (codes: Uint8Array) => hosts.map((_, i) => [...codes.slice(i * 6, i * 6 + 6)]);

  test("distinguish idle, full, overloaded, down, overdue and not yet present", () => {
    const values = [[0, 8, 40, 4, 0], [1, null, null, 8, 8], [null, null, 8, null, 8], undefined];
    const silent = [undefined, [null, 0, 0, null, null], undefined, undefined];
    expect(toRows(computeCodes({ ...steps, values, silent }, options))).toEqual([
      [LOWEST_LEVEL, FULL, OVER_LIMIT, LOWEST_LEVEL + LEVELS / 2, LOWEST_LEVEL, BLANK],
      [LOWEST_LEVEL + 8, DOWN, DOWN, FULL, FULL, BLANK],
      [BLANK, BLANK, FULL, UNKNOWN, FULL, BLANK],
      [BLANK, BLANK, BLANK, BLANK, BLANK, BLANK],
    ]);
  });

  test("do not mark hosts as overdue at times when there is no data at all", () => {
    const values = hosts.map(() => [8, null, null, 8, 8]);
    const codes = computeCodes({ ...steps, values, silent: [] }, options);
    expect(toRows(codes)[0]).toEqual([FULL, BLANK, BLANK, FULL, FULL, BLANK]);
  });

  test("mark silent hosts as away if their absence was planned, and as down otherwise", () => {
    const silent = [undefined, [null, 1, 1, 0, null]];
    const codes = computeCodes({ ...steps, values: [], silent }, options);
    expect(toRows(codes)[1]?.slice(0, 5)).toEqual([BLANK, PLANNED_DOWN, PLANNED_DOWN, DOWN, BLANK]);
  });
});

describe("a scale", () => {
  test.each([
    ["load is relative to the number of cores", "load_one", " ", [40], { min: 0, max: 1, isPerCore: true }],
    ["a percentage ends at 100", "cpu_user", "%", [3], { min: 0, max: 100 }],
    ["a temperature begins near its lowest value", "cpu_temp", "Celsius", [43, 71], { min: 40, max: 80 }],
    ["ends at a round number in the shown unit", "bytes_in", "bytes/sec", [0, 7.3e6], { min: 0, max: 8e6 }],
    ["memory ends at a power of two", "mem_free", "KB", [0, 100 * 2 ** 20], { min: 0, max: 128 * 2 ** 20 }],
    ["handles values that are all zero", "x", "", [0, 0], { min: 0, max: 1 }],
    ["no values", "x", "", [], { min: 0, max: 1 }],
  ])("%s", (_label, metric, units, values, expected) => {
    expect(chooseScale(metric, units, [values])).toMatchObject(expected);
  });

  test("a single peak does not change the scale", () => {
    const all = Array.from({ length: 200 }, () => [1, 2, 3, 4, 5]);
    expect(chooseScale("x", "", [...all, [1e9]]).max).toBe(5);
  });

  test("marks values beyond a trigger's threshold, and hosts with an unknown number of cores", () => {
    const scale = chooseScale("cpu_temp", "Celsius", [[40, 70]], 80);
    expect([10, 80, 81].map(createEncoder(null, scale))).toEqual([LOWEST_LEVEL, FULL, OVER_LIMIT]);
    expect(createEncoder(null, chooseScale("load_one", "", []))(3)).toBe(UNKNOWN);
  });
});
