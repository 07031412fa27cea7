/** Tests the handling of PromQL queries, from the request line to the response document. */

import { describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import { Labels } from "../../../../core/promql/labels.js";
import type { QueryPort } from "../../../../core/promql/port.js";
import { Rows } from "../../../../core/promql/rows.js";
import type { Matrix, Vector } from "../../../../core/promql/vector.js";
import {
  formatRequest,
  NOW,
  type QueryPortRequest,
  RESULT_VALUES_MAX,
  type RejectedError,
  readQuery,
  readSeriesNames,
} from "../../../../core/wire/query-port/index.js";
import { openConnection, waitUntil } from "../../../support/loopback.js";
import { createQueryPort, SERVER_NOW_MS, startQueryPort } from "../../../support/query-port-server.js";
import { SeededRandom } from "../../../support/seeded-random.js";

const query = (expression: string, overrides: object = {}) =>
  formatRequest({ verb: "query", expression, end: NOW, ...overrides } as QueryPortRequest);

async function getRejection(text: string): Promise<RejectedError> {
  try {
    readQuery(text);
  } catch (error) {
    return error as RejectedError;
  }
  throw new Error(`this is an answer: ${text}`);
}

describe("successful queries", () => {
  const { sendLine } = createQueryPort();
  const lastThree = { start: { agoMs: 2 * MINUTE_MS }, stepMs: MINUTE_MS };

  test.each<[string, string, object, string]>([
    ["a series at one instant", 'load_one{host="node1"}', {}, 'host" VAL="node1"/><V>0.5</V></SERIES>'],
    ["a series over time", 'load_one{host="node1"}', lastThree, 'host" VAL="node1"/><V>2 NaN 0.5</V></SERIES>'],
    ["a series with gaps", "load_one > 1 < 3", lastThree, 'host" VAL="node1"/><V>2 -*2</V></SERIES>'],
    ["a result without a name", "max(load_one)", {}, '<SERIES NAME=""><V>Inf</V></SERIES>'],
    ["samples", 'load_one{host="node1"}[2m]', {}, 'host" VAL="node1"/><STEPS>60</STEPS><V>NaN 0.5</V></SERIES>'],
    ["a number", "1 / 4", {}, "<V>0.25</V>"],
    ["a string", '"<&>"', {}, "<V>&lt;&amp;&gt;</V>"],
  ])("returns %s", async (_what, expression, overrides, expected) => {
    expect((await sendLine(query(expression, overrides))).text).toContain(`${expected}\n`);
  });

  test("returns an empty result if no series has a value", async () => {
    const { text } = await sendLine(query("load_one < 0"));
    expect(readQuery(text)).toMatchObject({ startMs: SERVER_NOW_MS, count: 1, value: { kind: "vector", series: [] } });
  });
});

describe("failed queries", () => {
  test.each<[string, string, object, object]>([
    ["an unknown function", "1 + rat(up[1m])", {}, { code: "bad-request", problem: { reason: "syntax", offset: 4 } }],
    [
      "a range vector in a range query",
      "(up[1m])",
      { start: { agoMs: 5 }, stepMs: 1 },
      { code: "bad-request", problem: { reason: "syntax", offset: 0 } },
    ],
    ["too many points", "up", { start: { atMs: 0 }, stepMs: 1 }, { code: "bad-request", problem: { reason: "limit" } }],
    [
      "an end time before the start time",
      "up",
      { start: NOW, end: { agoMs: 5 }, stepMs: 1 },
      { problem: { reason: "evaluation" } },
    ],
  ])("reports the reason for rejecting %s", async (_what, expression, overrides, expected) => {
    expect(await getRejection((await createQueryPort().sendLine(query(expression, overrides))).text)).toMatchObject(
      expected,
    );
  });

  test("rejects a query whose response has too many values", async () => {
    const steps = RESULT_VALUES_MAX / 2 + 1;
    const value: Vector = {
      kind: "vector",
      rows: new Rows([Labels.of({ host: "a" }), Labels.of({ host: "b" })]),
      name: "up",
      values: new Float64Array(2 * steps),
      present: new Uint8Array(2 * steps).fill(1),
    };
    const queries = { query: async () => ({ value, timesMs: new Float64Array(steps) }), series: async () => [] };
    const rejected = await getRejection((await createQueryPort({ queries }).sendLine(query("up"))).text);
    expect(rejected.message).toBe(
      "response exceeds 4194304 values; request a shorter range, a larger step or fewer series",
    );
  });

  test("rejects a query whose response has too many samples", async () => {
    const times = new Float64Array(RESULT_VALUES_MAX / 2 + 1);
    const sampled = { name: "up", labels: Labels.of({}), timesMs: times, values: times };
    const value: Matrix = { kind: "matrix", series: [sampled, sampled] };
    const queries = { query: async () => ({ value, timesMs: Float64Array.of(0) }), series: async () => [] };
    const rejected = await getRejection((await createQueryPort({ queries }).sendLine(query("up[1h]"))).text);
    expect(rejected.message).toMatch(/^response exceeds 4194304 values/);
  });
});

describe("the series request", () => {
  const { sendLine } = createQueryPort();
  const fetchSeries = async (keys: string) =>
    readSeriesNames((await sendLine(`grate:2/series${keys}`)).text).series.map(({ name, labels }) =>
      [name, ...labels.values()].join(" "),
    );

  test.each<[string, string, string[]]>([
    ["all series", "", ["load_one khab node1", "load_one khab node 2", "os_name khab node1 Linux"]],
    ["the series matching a selector", "?match=os_name", ["os_name khab node1 Linux"]],
    [
      "the deduplicated series matching any of several selectors",
      "?match=os_name%0Aor%0A%7Bhost%3D%22node1%22%7D",
      ["os_name khab node1 Linux", "load_one khab node1"],
    ],
    ["the series at another time", "?from=-2h&to=-1h", []],
    ["the values of a label", "?label=host", [" node1", " node 2"]],
    ["metric names", "?label=__name__", ["load_one", "os_name"]],
    ["the values of a label that few series have", "?label=value", [" Linux"]],
  ])("lists %s", async (_what, keys, expected) => {
    expect(await fetchSeries(keys)).toEqual(expected);
  });

  test.each(["load_one%20and%20os_name", "sum(load_one)", "load_one%20offset%205m", "1"])(
    "rejects %s as a series selector",
    async (match) => {
      expect((await getRejection((await sendLine(`grate:2/series?match=${match}`)).text)).message).toMatch(
        /series selector|text|vectors/,
      );
    },
  );
});

test("cancels a query when its client disconnects, letting queued queries start", async () => {
  const started: AbortSignal[] = [];
  const port: QueryPort = {
    query: (_query, signal = new AbortController().signal) => {
      started.push(signal);
      return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    },
    series: async () => [],
  };
  const server = await startQueryPort({ queries: port });
  const clients = await Promise.all([1, 2, 3].map(() => openConnection(server.port)));
  for (const client of clients) client.write(`${query("up")}\n`);
  await waitUntil(() => started.length === 2);
  expect(started.map((signal) => signal.aborted)).toEqual([false, false]);
  clients[0]?.destroy();
  await waitUntil(() => started.length === 3);
  expect(started.map((signal) => signal.aborted)).toEqual([true, false, false]);
  for (const client of clients) client.destroy();
  await server.stop();
});

test("responds to mutated requests without internal errors", async () => {
  const random = new SeededRandom(7);
  const { sendLine } = createQueryPort();
  const corpus = ["sum by (host) (rate(load_one[5m])) > bool 1", 'topk(1, load_one{host=~"n.*"} offset 1m) or up'];
  const mutationAlphabet = Buffer.from("(){}[]\"'+-*/=~!<>, \n0a_:@#");
  const errors = new Map<string, number>();
  for (let i = 0; i < 1_000; i++) {
    const expression = Buffer.from(random.mutate(Buffer.from(random.pick(corpus)), mutationAlphabet)).toString(
      "latin1",
    );
    const { error = "none" } = await sendLine(query(`(${expression})`));
    errors.set(error, (errors.get(error) ?? 0) + 1);
  }
  expect([...errors.keys()].sort()).toEqual(["bad-request", "none"]);
});
