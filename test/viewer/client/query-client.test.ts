import { createServer, type Server } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { QueryError } from "../../../core/promql/error.js";
import {
  alertsAnswer,
  metadataAnswer,
  NOW,
  statusAnswer,
  writeError,
  writeHistory,
  writeQuery,
  writeSeriesNames,
} from "../../../core/wire/query-port/index.js";
import { CollectorRejected, MalformedAnswer } from "../../../viewer/client/client.js";
import { QueryClient } from "../../../viewer/client/query-client.js";
import { makeAlert, makeEvent, makeIncident, makeSilence, NOTHING } from "../../support/alerts.js";
import { makeStatus } from "../../support/make-status.js";

const FACTS = { instance: "i1", nowMs: 1_700_000_000_000 };
const KEY = { cluster: "a/b", host: "h?x=1&y", metric: "100%" };
const alive = new AbortController().signal;
let server: Server | undefined;

afterEach(() => void server?.close());

/** @returns a client whose requests all get this answer, and the lines that it sent */
async function clientOf(answer: Iterable<string> | string): Promise<{ client: QueryClient; lines: string[] }> {
  const lines: string[] = [];
  const text = typeof answer === "string" ? answer : [...answer].join("");
  server = createServer((socket) => {
    socket.on("data", (chunk) => {
      lines.push(String(chunk).trimEnd());
      socket.end(text);
    });
  });
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  return { client: new QueryClient({ host: "127.0.0.1", port: address.port }, systemClock), lines };
}

describe("requests over the wire", () => {
  test("alerts arrive unchanged", async () => {
    const sent = {
      alerts: [makeAlert({ labels: { host: "<x>" } })],
      incidents: [makeIncident({ place: "<x>" })],
      silences: [makeSilence()],
      events: [makeEvent({ details: { receiver: 'a "b"' } })],
    };
    const { client, lines } = await clientOf(alertsAnswer.write(FACTS, sent));
    expect(await client.alerts(10, 99, alive)).toMatchObject(sent);
    expect(lines).toEqual(["grate:2/alerts?events=10&before=99"]);
  });

  test("status", async () => {
    const { client } = await clientOf(statusAnswer.write(FACTS, makeStatus({ uptimeMs: 5_000, frame: 7 })));
    expect(await client.status(alive)).toMatchObject({ version: "0.1.0", uptimeMs: 5_000, frame: 7, instance: "i1" });
  });

  test("history: names with any characters, and the requested host", async () => {
    const data = { kind: "number", timesMs: Float64Array.of(1_000, 2_000), values: Float64Array.of(0.1, 3) } as const;
    const { client, lines } = await clientOf(
      writeHistory(FACTS, {
        cluster: KEY.cluster,
        metric: KEY.metric,
        fromMs: 0,
        toMs: 9_000,
        series: [{ host: KEY.host, data }],
      }),
    );
    const found = await client.history({ ...KEY, fromMs: 0, toMs: 9_000, stepMs: 60_000 }, alive);
    expect(found).toEqual([{ host: KEY.host, data }]);
    expect(lines[0]).toBe("grate:2/history?cluster=a%2Fb&host=h%3Fx%3D1%26y&metric=100%25&from=0&to=9&step=60000ms");
  });
});

describe("requests for many series", () => {
  const one = Float64Array.of(1);
  const buckets = { startMs: 0, stepMs: 60_000, min: one, avg: one, max: one };
  const range = { fromMs: 0, toMs: 60_000, stepMs: 60_000 };

  test("all numeric metrics of a host", async () => {
    const series = [{ host: "*", metric: "m", data: { kind: "buckets", ...buckets } as const }];
    const { client, lines } = await clientOf(writeHistory(FACTS, { cluster: "a/b", fromMs: 0, toMs: 60_000, series }));
    expect(await client.history({ cluster: "a/b", host: "*", ...range }, alive)).toEqual(series);
    expect(lines[0]).toBe("grate:2/history?cluster=a%2Fb&host=*&from=0&to=60&step=60000ms");
  });

  test("metadata", async () => {
    const clusters = [{ name: "a/b", hosts: 1, hostNames: ["h"], metrics: [] }];
    const { client, lines } = await clientOf(metadataAnswer.write(FACTS, { clusters }));
    expect(await client.metadata("a/b", true, alive)).toEqual(clusters);
    expect(lines).toEqual(["grate:2/metadata?cluster=a%2Fb&hosts=yes"]);
  });
});

describe("PromQL", () => {
  test("a query, over time and at one point in time", async () => {
    const value = { kind: "scalar", values: Float64Array.of(1, 2) } as const;
    const steps = { startMs: 0, stepMs: 1_000, count: 2 };
    const { client, lines } = await clientOf(writeQuery(FACTS, steps, value));
    const range = { expression: "a b", start: { agoMs: 5_000 }, end: { atMs: 1_000 }, stepMs: 1_000 };
    expect(await client.query(range, alive)).toMatchObject({ ...steps, value });
    await client.query({ expression: "up", end: NOW }, alive);
    expect(lines).toEqual(["grate:2/query?expr=a%20b&start=-5000ms&end=1&step=1000ms", "grate:2/query?expr=up"]);
  });

  test("series", async () => {
    const series = [{ name: "up", labels: new Map([["host", "a"]]) }];
    const { client, lines } = await clientOf(writeSeriesNames(FACTS, series));
    expect(await client.series({ match: "up", from: { atMs: 0 }, to: NOW, label: "host" }, alive)).toEqual(series);
    expect(lines).toEqual(["grate:2/series?match=up&from=0&label=host"]);
  });

  test.each([
    ["syntax", 7, "syntax"],
    ["timeout", undefined, "timeout"],
    ["of a later version", 0, "evaluation"],
  ])("a faulty expression: %s at %s", async (reason, offset, expected) => {
    const { client } = await clientOf(writeError("bad-request", "no", { reason, offset }));
    const rejected = await client.query({ expression: "a", end: NOW }, alive).catch((error: unknown) => error);
    expect(rejected).toBeInstanceOf(QueryError);
    expect(rejected).toMatchObject({ reason: expected, offset, message: "no" });
  });
});

describe("errors and invalid answers", () => {
  test("the collector's rejection keeps its code", async () => {
    const { client } = await clientOf(writeError("bad-request", "no such cluster"));
    const rejected = await client.status(alive).catch((error: unknown) => error);
    expect(rejected).toBeInstanceOf(CollectorRejected);
    expect(rejected).toMatchObject({ code: "bad-request", message: "no such cluster" });
  });

  test.each([
    ["not XML", "hello\n"],
    ["gmetad's own document", '<?xml version="1.0"?>\n<GANGLIA_XML VERSION="3.7.2" SOURCE="gmetad"></GANGLIA_XML>\n'],
    ["cut", [...alertsAnswer.write(FACTS, { ...NOTHING, alerts: [makeAlert()] })].join("").slice(0, -20)],
    ["an answer to another request", [...alertsAnswer.write(FACTS, NOTHING)].join("")],
  ])("%s", async (_what, text) => {
    const { client } = await clientOf(text);
    await expect(client.changes(undefined, 0, alive)).rejects.toThrow(MalformedAnswer);
  });
});
