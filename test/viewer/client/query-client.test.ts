import { createServer, type Server } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { QueryError } from "../../../core/promql/error.js";
import {
  alertsResponse,
  metadataResponse,
  NOW,
  statusResponse,
  writeError,
  writeHistory,
  writeQuery,
  writeSeriesNames,
} from "../../../core/wire/query-port/index.js";
import { CollectorRejected, MalformedResponse } from "../../../viewer/client/client.js";
import { QueryClient } from "../../../viewer/client/query-client.js";
import { EMPTY_ALERTS, makeAlert, makeEvent, makeIncident, makeSilence } from "../../support/alerts.js";
import { makeStatus } from "../../support/make-status.js";

const RESPONSE_HEADER = { instance: "i1", nowMs: 1_700_000_000_000 };
const KEY = { cluster: "a/b", host: "h?x=1&y", metric: "100%" };
const liveSignal = new AbortController().signal;
let server: Server | undefined;

afterEach(() => void server?.close());

/**
 * Creates a client that receives the given response to every request. Returns the client and the request lines that it
 * sends.
 */
async function createClient(response: Iterable<string> | string): Promise<{ client: QueryClient; lines: string[] }> {
  const lines: string[] = [];
  const text = typeof response === "string" ? response : [...response].join("");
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
    const { client, lines } = await createClient(alertsResponse.write(RESPONSE_HEADER, sent));
    expect(await client.alerts(10, 99, liveSignal)).toMatchObject(sent);
    expect(lines).toEqual(["grate:2/alerts?events=10&before=99"]);
  });

  test("reads the status", async () => {
    const { client } = await createClient(
      statusResponse.write(RESPONSE_HEADER, makeStatus({ uptimeMs: 5_000, frame: 7 })),
    );
    expect(await client.status(liveSignal)).toMatchObject({
      version: "0.1.0",
      uptimeMs: 5_000,
      frame: 7,
      instance: "i1",
    });
  });

  test("reads the requested host's history, whatever characters the names contain", async () => {
    const data = { kind: "number", timesMs: Float64Array.of(1_000, 2_000), values: Float64Array.of(0.1, 3) } as const;
    const { client, lines } = await createClient(
      writeHistory(RESPONSE_HEADER, {
        cluster: KEY.cluster,
        metric: KEY.metric,
        fromMs: 0,
        toMs: 9_000,
        series: [{ host: KEY.host, data }],
      }),
    );
    const found = await client.history({ ...KEY, fromMs: 0, toMs: 9_000, stepMs: 60_000 }, liveSignal);
    expect(found).toEqual([{ host: KEY.host, data }]);
    expect(lines[0]).toBe("grate:2/history?cluster=a%2Fb&host=h%3Fx%3D1%26y&metric=100%25&from=0&to=9&step=60000ms");
  });
});

describe("requests for many series", () => {
  const entry = Float64Array.of(1);
  const buckets = { startMs: 0, stepMs: 60_000, min: entry, avg: entry, max: entry };
  const range = { fromMs: 0, toMs: 60_000, stepMs: 60_000 };

  test("reads all numeric metrics of a host", async () => {
    const series = [{ host: "*", metric: "m", data: { kind: "buckets", ...buckets } as const }];
    const { client, lines } = await createClient(
      writeHistory(RESPONSE_HEADER, { cluster: "a/b", fromMs: 0, toMs: 60_000, series }),
    );
    expect(await client.history({ cluster: "a/b", host: "*", ...range }, liveSignal)).toEqual(series);
    expect(lines[0]).toBe("grate:2/history?cluster=a%2Fb&host=*&from=0&to=60&step=60000ms");
  });

  test("reads metadata", async () => {
    const clusters = [{ name: "a/b", hosts: 1, hostNames: ["h"], metrics: [] }];
    const { client, lines } = await createClient(metadataResponse.write(RESPONSE_HEADER, { clusters }));
    expect(await client.metadata("a/b", true, liveSignal)).toEqual(clusters);
    expect(lines).toEqual(["grate:2/metadata?cluster=a%2Fb&hosts=yes"]);
  });
});

describe("PromQL", () => {
  test("runs range and instant queries", async () => {
    const value = { kind: "scalar", values: Float64Array.of(1, 2) } as const;
    const steps = { startMs: 0, stepMs: 1_000, count: 2 };
    const { client, lines } = await createClient(writeQuery(RESPONSE_HEADER, steps, value));
    const range = { expression: "a b", start: { agoMs: 5_000 }, end: { atMs: 1_000 }, stepMs: 1_000 };
    expect(await client.query(range, liveSignal)).toMatchObject({ ...steps, value });
    await client.query({ expression: "up", end: NOW }, liveSignal);
    expect(lines).toEqual(["grate:2/query?expr=a%20b&start=-5000ms&end=1&step=1000ms", "grate:2/query?expr=up"]);
  });

  test("lists series", async () => {
    const series = [{ name: "up", labels: new Map([["host", "a"]]) }];
    const { client, lines } = await createClient(writeSeriesNames(RESPONSE_HEADER, series));
    expect(await client.series({ match: "up", from: { atMs: 0 }, to: NOW, label: "host" }, liveSignal)).toEqual(series);
    expect(lines).toEqual(["grate:2/series?match=up&from=0&label=host"]);
  });

  test.each([
    ["syntax", 7, "syntax"],
    ["timeout", undefined, "timeout"],
    ["of a later version", 0, "evaluation"],
  ])("throws a QueryError for reason %s at offset %s", async (reason, offset, expected) => {
    const { client } = await createClient(writeError("bad-request", "no", { reason, offset }));
    const rejection = await client.query({ expression: "a", end: NOW }, liveSignal).catch((error: unknown) => error);
    expect(rejection).toBeInstanceOf(QueryError);
    expect(rejection).toMatchObject({ reason: expected, offset, message: "no" });
  });
});

describe("errors and invalid responses", () => {
  test("preserves the error code when the collector rejects a request", async () => {
    const { client } = await createClient(writeError("bad-request", "no such cluster"));
    const rejection = await client.status(liveSignal).catch((error: unknown) => error);
    expect(rejection).toBeInstanceOf(CollectorRejected);
    expect(rejection).toMatchObject({ code: "bad-request", message: "no such cluster" });
  });

  test.each([
    ["text that is not XML", "hello\n"],
    ["gmetad's own document", '<?xml version="1.0"?>\n<GANGLIA_XML VERSION="3.7.2" SOURCE="gmetad"></GANGLIA_XML>\n'],
    [
      "a truncated response",
      [...alertsResponse.write(RESPONSE_HEADER, { ...EMPTY_ALERTS, alerts: [makeAlert()] })].join("").slice(0, -20),
    ],
    ["a response to a different request", [...alertsResponse.write(RESPONSE_HEADER, EMPTY_ALERTS)].join("")],
  ])("rejects %s as malformed", async (_label, text) => {
    const { client } = await createClient(text);
    await expect(client.changes(undefined, 0, liveSignal)).rejects.toThrow(MalformedResponse);
  });
});
