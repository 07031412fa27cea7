/** Tests the detection of patterns that match nothing, and the suggested corrections. */
import { expect, test } from "vitest";
import { KnownNames } from "../../../core/config/known-names.js";

const generateNames = (count: number, name: (number: string) => string) =>
  Array.from({ length: count }, (_, i) => name(String(i + 1).padStart(2, "0")));

const hosts = [
  ...generateNames(40, (number) => `node${number}.khab.example`).map((host, i) => ({
    cluster: "khab",
    host,
    rack: `r${1 + (i % 4)}`,
  })),
  ...["gpu1", "gpu2", "login", "evil\u001b[2J"].map((host) => ({ cluster: "Physics, old", host })),
  { cluster: "summary" },
];
const knownNames = new KnownNames({ trigger: ["host-down", "cpu-too-hot"] }, hosts);

test.each<[of: string, patterns: string, problem: string | undefined]>([
  ["host", "*", undefined],
  ["host", "node[01-40],node01.khab.example gpu? l*n", undefined],
  ["host", "node[01-44]", "node[41-44] matches no host"],
  ["host", "node[38-41],gpu[1-3] gpu4", "gpu[3-4], node41 match no host"],
  ["host", "gup*", "gup* matches no host (did you mean gpu*?)"],
  ["host", "ndoe[01-40]", "ndoe[01-40] matches no host (did you mean node[01-40]?)"],
  ["host", "node[1-40]", "node[1-9] matches no host (did you mean node[01-09]?)"],
  ["host", "node7", "node7 matches no host (did you mean node07?)"],
  ["host", "node[5-6]*", "node[5-6]* matches no host (did you mean node[05-06]?)"],
  ["host", "node[1-999999999]", undefined],
  ["host", "x[1-999999999]", "x[1-999999999] matches no host"],
  ["host", "a b c d e f g", "a, b, c, d, e and 2 more match no host"],
  ["host", "evli?[2J", "evli?[2J matches no host (did you mean evil?[?J?)"],
  ["cluster", "khab summary", undefined],
  ["cluster", "KHAB", "KHAB matches no cluster (did you mean khab?)"],
  ["rack", "r[1-4]", undefined],
  ["rack", "r[3-6]", "r[5-6] matches no rack"],
  ["trigger", "cpu-hot hots-down", "cpu-hot, hots-down match no trigger (did you mean cpu-too-hot, host-down?)"],
  ["label", "rack", undefined],
  ["label", "rakc", "rakc matches no label (did you mean rack?)"],
  // These names are accepted because they could be metric labels.
  ["label", "device", undefined],
  ["device", "sda", undefined],
])("checks the %s pattern %s: %s", (of, patterns, problem) => {
  expect(knownNames.findProblem({ of, patterns: patterns.split(" ") })).toBe(problem);
});

test.each<[clusters: string, host: string, problem: string | undefined]>([
  ["*", "gpu1", undefined],
  ["Physics, old", "gpu1", undefined],
  ["kha*", "gpu1", "gpu1 matches no host of cluster kha*"],
  // The unknown cluster is reported instead.
  ["lab", "gpu1", undefined],
])("checks cluster %s for the host %s: %s", (clusters, host, problem) => {
  expect(knownNames.findProblem({ of: "host", patterns: [host], clusters: [clusters] })).toBe(problem);
});

test("accepts a partially matching list if allowPartial is set, and skips the check when no hosts are known", () => {
  const patterns = ["node[01-44]", "gpu9"];
  expect(knownNames.findProblem({ of: "host", patterns }, true)).toBe("gpu9 matches no host");
  expect(new KnownNames({ trigger: [] }).findProblem({ of: "host", patterns })).toBeUndefined();
});

test("does not fully expand many long lists", () => {
  const patterns = Array.from({ length: 500 }, (_, i) => `x[1-9999]y${i}`);
  expect(knownNames.findProblem({ of: "host", patterns }, true)).toMatch(
    /^x\[1-9999\]y0, .* and 495 more match no host$/,
  );
});
