import { describe, expect, test } from "vitest";
import {
  alertsResponse,
  DTD,
  parseRequest,
  pickResponse,
  RejectedError,
  readChanges,
  readHistory,
  readQuery,
  readSeriesNames,
} from "../../../../core/wire/query-port/index.js";
import { VERBS } from "../../../../core/wire/query-port/request.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { createQueryPort } from "../../../support/query-port-server.js";
import { blocks, documents, page } from "./format-page-support.js";

const responses = blocks.filter(({ kind }) => kind === "json").map(({ text }) => text);
const lines = blocks
  .filter(({ kind }) => kind === "")
  .flatMap(({ text }) => text.trim().split("\n"))
  .filter((line) => line.startsWith("grate:") && !line.includes("<verb>"));

const READERS: Readonly<Record<string, (text: string) => unknown>> = {
  CHANGES: readChanges,
  HISTORY: readHistory,
  QUERY: readQuery,
  NAMES: readSeriesNames,
};

test("every verb has an example", () => {
  expect(lines.length).toBe(18);
  expect(documents.length).toBe(8);
  const verbs = lines.map((line) => /^grate:2\/(\w+)/.exec(line)?.[1]);
  expect([...new Set(verbs)].sort()).toEqual(VERBS.toSorted());
});

test.each(lines)("parses the example request %s", (line) => {
  expect(parseRequest(line).verb).toBe(/^grate:2\/(\w+)/.exec(line)?.[1]);
});

describe("example documents", () => {
  test.each(documents.map((text, i) => [i + 1, text] as const))("parses example %i", (_number, text) => {
    const body = /<GRATE_XML[^>]*>\s*<(\w+)/.exec(text)?.[1] ?? "";
    expect(READERS[body]?.(text)).toBeDefined();
  });
});

test.each(responses)("parses the example response %s", (text) => {
  if (text.includes('"error"')) expect(() => alertsResponse.read(text)).toThrow(RejectedError);
  else if (text.includes('"summary"')) expect(pickResponse.read(text).hosts).toHaveLength(2);
  else expect(alertsResponse.read(text).events).toHaveLength(1);
});

test("a collector responds to every example request", async () => {
  const { sendLine, current, clock } = createQueryPort();
  for (const name of ["khab", "a/b"]) {
    const cluster = new FakeCluster(name).frame(1, clock.nowMs());
    for (const host of ["node 1", "x y"]) {
      cluster.host(host);
      cluster.set(host, createMeta("load_one"), 1);
    }
    current.clusters.push(cluster);
  }
  for (const line of lines) expect([line, (await sendLine(line)).error]).toEqual([line, undefined]);
});

test("the specification describes every element and attribute in the DTD", () => {
  const names = [...DTD.matchAll(/<!ELEMENT (\w+)|\b([A-Z_]{2,}) (?:CDATA|\(yes)/g)].flatMap(([, a, b]) => [a, b]);
  const missing = new Set(names.filter((name) => name !== undefined && !new RegExp(`\\b${name}\\b`).test(page)));
  expect([...missing]).toEqual([]);
  expect(names.length).toBeGreaterThan(100);
});

test("the changes example decodes as the specification describes", () => {
  const changes = documents.find((text) => text.includes("<CLUSTER")) ?? "";
  const [khab, tomsk] = readChanges(changes).clusters;
  expect([khab?.full, tomsk?.full]).toEqual([true, false]);
  expect(khab?.hosts.map(({ row, facts }) => [row, facts.name])).toEqual([[3, "node4"]]);
  expect([...(tomsk?.seenMs ?? [])]).toEqual([1_795_291_097_000, 1_795_291_097_000, 1_795_291_100_250]);
  expect([...(tomsk?.numbers[0]?.values ?? [])]).toEqual([0.5, Number.NaN, 12]);
  expect(khab?.texts[0]?.texts).toEqual(["Linux"]);
  expect(readChanges(changes).summaries?.[0]).toMatchObject({
    name: "Saransk",
    full: true,
    hostsUp: 998,
    hostsDown: 2,
  });
  expect(readChanges(changes).summaries?.[0]?.metrics[0]).toMatchObject({ sum: 312.5, num: 998, decimals: 2 });
});
