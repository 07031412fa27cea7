/** Tests writing and reading over HTTP against a server that fails in various ways. Uses a virtual clock. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { uncompress } from "snappyjs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { RemoteArchive } from "../../../storage/remote/remote-archive.js";
import { waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { RecordingLog } from "../support/sqlite.js";
import { decode } from "./support/decoded-write.js";
import { parseRemoteConfig } from "./support/remote.js";
import { type ScriptedServer, startScriptedServer } from "./support/scripted-server.js";

const START_MS = 1_700_000_000_000;
const KEY = { cluster: "khab", host: "n1", metric: "load_one" };

function createBatch(from: number, count: number, key = KEY): SeriesBatch {
  const timesMs = Float64Array.from({ length: count }, (_, i) => START_MS + (from + i) * 1_000);
  return {
    key,
    type: "float",
    units: "",
    series: { kind: "number", timesMs, values: timesMs.map((_, i) => from + i) },
  };
}

let server: ScriptedServer;
let clock: VirtualClock;
let log: RecordingLog;
let opened: RemoteArchive[];

beforeEach(async () => {
  server = await startScriptedServer();
  clock = new VirtualClock(START_MS);
  log = new RecordingLog();
  opened = [];
});
afterEach(async () => {
  for (const archive of opened) await archive.close();
  await server.stop();
});

function open(options: Record<string, unknown> = {}): RemoteArchive {
  const config = parseRemoteConfig({
    write: `${server.url}/api/v1/write?tenant=secret`,
    query: `${server.url}/prom/`,
    since: "2023-11-14",
    ...options,
  });
  const archive = new RemoteArchive({ config, clock, log });
  opened.push(archive);
  return archive;
}

const getCounter = (archive: RemoteArchive, name: string) => archive.health().counters[name];
/** Returns the timestamps of all samples in a request. */
const getTimes = (body: Buffer = Buffer.alloc(0)) =>
  decode(body).flatMap(({ samples }) => samples.map(([timeMs]) => timeMs));
const waitForRequests = (wanted: number) => waitUntil(() => server.received.length >= wanted);

describe("writing", () => {
  test("sends one POST with the protocol's headers to the configured path", async () => {
    const archive = open();
    await archive.append([createBatch(0, 3)]);
    const [request, ...others] = server.received;
    expect(others).toEqual([]);
    expect(request?.path).toBe("/api/v1/write?tenant=secret");
    expect(request?.headers).toMatchObject({
      "content-type": "application/x-protobuf",
      "content-encoding": "snappy",
      "x-prometheus-remote-write-version": "0.1.0",
      "user-agent": "grate",
    });
    expect(archive.health()).toMatchObject({ message: "", counters: { sentSamplesTotal: 3, requestsTotal: 1 } });
  });

  test("rereads header and basic authentication secrets from their files on each request", async () => {
    const directory = mkdtempSync(join(tmpdir(), "grate-remote-"));
    const file = join(directory, "secret");
    writeFileSync(file, "one\n");
    const archive = open({
      headers: { "X-Scope-OrgID": "khab", "X-Key": { file } },
      "basic-auth": { user: "grate", password: { file } },
    });
    await archive.append([createBatch(0, 1)]);
    writeFileSync(file, "two");
    await archive.append([createBatch(1, 1)]);
    const sent = server.received.map(({ headers }) => [
      headers["x-scope-orgid"],
      headers["x-key"],
      headers.authorization,
    ]);
    const formatBasicAuth = (password: string) => `Basic ${Buffer.from(`grate:${password}`).toString("base64")}`;
    expect(sent).toEqual([
      ["khab", "one", formatBasicAuth("one")],
      ["khab", "two", formatBasicAuth("two")],
    ]);
    rmSync(directory, { recursive: true });
    await expect(archive.append([createBatch(2, 1)])).rejects.toThrow(`cannot read the header X-Key`);
    expect(server.received).toHaveLength(2);
  });

  test("splits a large append into several sequential requests", async () => {
    const archive = open({ "samples-per-request": 10 });
    let inFlight = 0;
    for (let i = 0; i < 4; i++) {
      server.responses.push((response) => {
        expect(++inFlight).toBe(1);
        setImmediate(() => {
          inFlight--;
          response.writeHead(204).end();
        });
      });
    }
    await archive.append([createBatch(0, 25), createBatch(0, 9, { ...KEY, host: "n2" })]);
    expect(server.received).toHaveLength(4);
    expect(getCounter(archive, "sentSamplesTotal")).toBe(34);
  });

  test("skips text series", async () => {
    const archive = open();
    const timesMs = Float64Array.of(START_MS);
    await archive.append([{ key: KEY, type: "string", units: "", series: { kind: "text", timesMs, texts: ["a"] } }]);
    expect(server.received).toEqual([]);
  });
});

describe("ended series", () => {
  const createBatchWithTmax = (from: number, host: string): SeriesBatch => ({
    ...createBatch(from, 1, { ...KEY, host }),
    tmaxS: 20,
  });

  test("sends one staleness marker in a separate request after all samples in the spill", async () => {
    const archive = open();
    await archive.append([createBatchWithTmax(0, "n1"), createBatchWithTmax(0, "n2")]);
    await archive.endSpill();
    await archive.append([createBatchWithTmax(900, "n2")]);
    await archive.endSpill();
    await archive.endSpill();
    expect(server.received).toHaveLength(3);
    const body = Buffer.from(uncompress(server.received[2]?.body ?? Buffer.alloc(0)));
    // The value is the NaN 0x7ff0000000000002 in little-endian order. Its timestamp is 80 s after the last sample.
    expect(body.includes(Buffer.from("020000000000f07f", "hex"))).toBe(true);
    expect(body.includes("n1") && !body.includes("n2")).toBe(true);
    expect(getCounter(archive, "endedSeriesTotal")).toBe(1);
  });

  test("resends a staleness marker with the next spill if the store did not accept it", async () => {
    const archive = open();
    await archive.append([createBatchWithTmax(0, "n1"), createBatchWithTmax(900, "n2")]);
    server.responses.push(503);
    await expect(archive.endSpill()).rejects.toMatchObject({ code: "storage-remote" });
    await archive.endSpill();
    await archive.endSpill();
    expect(getCounter(archive, "endedSeriesTotal")).toBe(1);
    expect(getCounter(archive, "sentSamplesTotal")).toBe(3);
  });

  test("cannot send staleness markers after the archive is closed", async () => {
    const archive = open();
    await archive.close();
    await expect(archive.endSpill()).rejects.toMatchObject({ code: "storage-closed" });
  });
});

describe("failed appends", () => {
  const cases: [name: string, reply: ScriptedServer["responses"][number], expectedText: string][] = [
    ["a server error", { status: 500, body: "disk\u0007 full\n" }, "HTTP 500: disk full"],
    ["too many requests", 429, "HTTP 429"],
    ["a closed connection", (response) => void response.destroy(), "cannot write to"],
    // The redirect is not followed, because the headers must only be sent to the configured address.
    ["a redirect", { status: 307, headers: { location: "/elsewhere" } }, "HTTP 307"],
  ];
  test.each(cases)("rejects the append and allows a retry after %s", async (_, reply, expectedText) => {
    const archive = open({ "samples-per-request": 2 });
    server.responses.push(204, reply);
    const wanted = { code: "storage-remote", message: expect.stringContaining(expectedText) };
    await expect(archive.append([createBatch(0, 5)])).rejects.toMatchObject(wanted);
    expect(server.received).toHaveLength(2);
    await archive.append([createBatch(0, 5)]);
    expect(archive.health()).toMatchObject({ message: "", counters: { failuresTotal: 1, sentSamplesTotal: 7 } });
    expect(new Set(server.received.map(({ path }) => path))).toEqual(new Set(["/api/v1/write?tenant=secret"]));
  });

  test("rejects the append and allows a retry when the server times out", async () => {
    const archive = open({ timeout: "5s" });
    server.responses.push(() => {});
    const appended = expect(archive.append([createBatch(0, 1)])).rejects.toThrow("no response within 5000 ms");
    await waitForRequests(1);
    await clock.advance(5_000);
    await appended;
  });
});

describe("rejected samples", () => {
  test.each([400, 401, 404, 409, 413, 422])(
    "drops, counts and logs samples rejected with HTTP %i, and still sends later samples",
    async (status) => {
      const archive = open({ "samples-per-request": 2 });
      server.responses.push({ status, body: "out of order sample" });
      await archive.append([createBatch(1, 5)]);
      expect(server.received).toHaveLength(3);
      expect(archive.health().counters).toMatchObject({
        rejectedSamplesTotal: 2,
        sentSamplesTotal: 3,
        failuresTotal: 0,
      });
      expect(log.lines).toEqual([
        `warn ${server.url}/api/v1/write rejected 2 samples, which were dropped: HTTP ${status}: out of order sample`,
      ]);
    },
  );

  test("logs the number of rejected samples once a minute", async () => {
    const archive = open({ "samples-per-request": 1 });
    for (let i = 0; i < 6; i++) server.responses.push(400);
    await archive.append([createBatch(0, 5)]);
    await clock.advance(60_000);
    await archive.append([createBatch(5, 1)]);
    expect(log.lines.map((line) => /rejected (\d+)/.exec(line)?.[1])).toEqual(["1", "5"]);
    expect(archive.health().message).toContain("samples were rejected: HTTP 400");
  });
});

describe("samples that the store may already have", () => {
  /**
   * Makes the server reject an entire request if any sample is not newer than the latest stored sample, as Prometheus
   * does.
   */
  const rejectOldSamples = () => {
    let newestMs = START_MS + 3_000;
    for (let i = 0; i < 40; i++) {
      server.responses.push((response) => {
        const timesMs = getTimes(server.received.at(-1)?.body);
        const isNew = timesMs.every((timeMs) => timeMs > newestMs);
        if (isNew) newestMs = Math.max(...timesMs);
        response.writeHead(isNew ? 204 : 400).end("out of order sample");
      });
    }
    return () => newestMs;
  };

  test("drops only the samples that a previous process already sent", async () => {
    clock = new VirtualClock(START_MS + 60_000);
    const newestMs = rejectOldSamples();
    const archive = open();
    await archive.append([createBatch(0, 20)]);
    expect(newestMs()).toBe(START_MS + 19_000);
    expect(archive.health().counters).toMatchObject({ sentSamplesTotal: 16, rejectedSamplesTotal: 4 });
  });

  test("does not retry a rejected request if it cannot contain previously sent samples", async () => {
    clock = new VirtualClock(START_MS - 1);
    const archive = open();
    server.responses.push(400);
    await archive.append([createBatch(0, 20)]);
    expect(server.received).toHaveLength(1);
    expect(getCounter(archive, "rejectedSamplesTotal")).toBe(20);
  });

  test("skips samples that this process has already sent", async () => {
    const archive = open();
    await archive.append([createBatch(0, 5)]);
    await archive.append([createBatch(0, 7)]);
    await archive.append([createBatch(2, 4)]);
    expect(server.received.map(({ body }) => getTimes(body).length)).toEqual([5, 2]);
  });
});

test("waits a limited time for the in-flight request when closing", async () => {
  const archive = open();
  server.responses.push(() => {});
  const appended = expect(archive.append([createBatch(0, 1)])).rejects.toMatchObject({ code: "storage-remote" });
  await waitForRequests(1);
  const closed = archive.close();
  await clock.advance(2_000);
  await closed;
  await appended;
  expect(clock.pendingTimers).toBe(0);
});

describe("reading", () => {
  const createMatrixResponse = (...values: unknown[]) => ({
    status: 200,
    body: JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: {}, values }] } }),
  });
  const openWithSamples = async (options: Record<string, unknown> = {}) => {
    clock = new VirtualClock(START_MS + 10_000);
    const archive = open(options);
    await archive.append([createBatch(0, 10)]);
    server.received.length = 0;
    return archive;
  };
  const query = (fromMs = START_MS, toMs = START_MS + 5_000) => ({ key: KEY, fromMs, toMs });
  const listQueries = () => server.received.map(({ body }) => Object.fromEntries(new URLSearchParams(body.toString())));

  test("selects exactly the requested series and discards samples outside the range", async () => {
    const archive = await openWithSamples({ labels: { site: "north" } });
    server.responses.push(
      createMatrixResponse([1_699_999_999.999, "9"], [1_700_000_000, "0"], [1_700_000_004, "4"], [1_700_000_005, "5"]),
    );
    const series = await archive.read(query());
    expect([...(series?.timesMs ?? [])]).toEqual([START_MS, START_MS + 4_000]);
    expect(server.received[0]?.path).toBe("/prom/api/v1/query");
    expect(listQueries()).toEqual([
      {
        query: '{__name__="ganglia_load_one",site="north",cluster="khab",host="n1",metric=""}[5001ms]',
        time: "1700000005.000",
      },
    ]);
  });

  test("reports coverage from `since` (400 days ago by default) until now", async () => {
    const archive = await openWithSamples();
    expect(await archive.coverage()).toEqual({ fromMs: Date.UTC(2023, 10, 14), toMs: START_MS + 10_000 });
    server.responses.push(createMatrixResponse());
    await archive.read(query(Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY));
    expect(listQueries()).toMatchObject([{ query: expect.stringContaining("[80010002ms]"), time: "1700000010.001" }]);
    expect(await archive.read(query(START_MS + 10_001, START_MS + 20_000))).toBeUndefined();
    expect(server.received).toHaveLength(1);
    expect(await open({ since: undefined }).coverage()).toEqual({
      fromMs: START_MS + 10_000 - 400 * 86_400_000,
      toMs: START_MS + 10_000,
    });
  });

  test("reads older history in chunks when `since` is set", async () => {
    const archive = await openWithSamples({ since: "2023-09-01" });
    expect(await archive.coverage()).toEqual({ fromMs: Date.UTC(2023, 8, 1), toMs: START_MS + 10_000 });
    server.responses.push(
      createMatrixResponse([1_694_000_000, "1"]),
      createMatrixResponse(),
      createMatrixResponse([1_700_000_000, "2"]),
    );
    const series = await archive.read(query(0, START_MS + 1_000));
    expect([...(series?.timesMs ?? [])]).toEqual([1_694_000_000_000, START_MS]);
    expect(server.received).toHaveLength(3);
  });

  test("returns no data and no coverage when `query` is not configured", async () => {
    const archive = await openWithSamples({ query: undefined });
    expect(await archive.coverage()).toBeUndefined();
    expect(await archive.read(query())).toBeUndefined();
    expect(server.received).toEqual([]);
  });

  const bad: [name: string, reply: ScriptedServer["responses"][number], expectedText: string][] = [
    ["an error", { status: 422, body: '{"error":"too many samples"}' }, 'HTTP 422: {"error":"too many samples"}'],
    ["an HTML page", { status: 200, body: "<html>login</html>" }, "the response is not JSON"],
    ["a redirect", { status: 302, headers: { location: "/" } }, "HTTP 302"],
    ["no response", (response) => void response.destroy(), "cannot read"],
  ];
  test.each(bad)("fails the read with a descriptive error on %s", async (_, reply, expectedText) => {
    const archive = await openWithSamples();
    server.responses.push(reply);
    await expect(archive.read(query())).rejects.toMatchObject({
      code: "storage-remote",
      message: expect.stringContaining(expectedText),
    });
  });

  test("aborts a never-ending response", async () => {
    const archive = await openWithSamples();
    let closed = false;
    server.responses.push((response) => {
      const chunk = Buffer.alloc(1_000_000, " ");
      response.on("close", () => {
        closed = true;
      });
      const write = () => {
        while (!response.destroyed && response.write(chunk)) {}
        response.once("drain", write);
      };
      write();
    });
    await expect(archive.read(query())).rejects.toMatchObject({ code: "storage-too-much" });
    await waitUntil(() => closed);
  });

  test("reads multiple series in one query and splits the range in half if the response is too large", async () => {
    clock = new VirtualClock(START_MS + 7_199_000);
    const archive = open();
    const hosts = ["n1", "n2"];
    const long = Buffer.alloc(81_000_000, " ");
    const reply = (timeS: number) => ({
      status: 200,
      body: JSON.stringify({
        status: "success",
        data: {
          resultType: "matrix",
          result: hosts.map((host) => ({ metric: { host }, values: [[timeS, host.slice(1)]] })),
        },
      }),
    });
    server.responses.push({ status: 200, body: long }, reply(1_700_000_000), reply(1_700_007_199));
    const many = { cluster: "khab", metric: "load_one", fromMs: START_MS, toMs: 9e12, samplesMax: 1e6 };
    const found = await archive.readMany({ ...many, endsMs: new Map([["n2", START_MS + 1_000]]) });
    expect(found?.map(({ name, series }) => [name, [...series.timesMs]])).toEqual([
      ["n1", [START_MS, START_MS + 7_199_000]],
      ["n2", [START_MS]],
    ]);
    expect(listQueries().map(({ query: text }) => /\[(\d+)ms\]/.exec(text ?? "")?.[1])).toEqual([
      "7199002",
      "3599502",
      "3599501",
    ]);
  });

  test("uses a single query for columns of the same metric that are read together", async () => {
    const archive = await openWithSamples();
    const columns = ["0", "1"].map((cpu) => `cpu{cpu="${cpu}",mode="idle"}`);
    const result = ["0", "1"].map((cpu) => ({
      metric: { __name__: "ganglia_cpu", cluster: "khab", host: "n1", cpu, mode: "idle" },
      values: [[START_MS / 1_000, cpu]],
    }));
    const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
    server.responses.push({ status: 200, body });
    const values: unknown[] = [];
    for (const metric of columns) {
      const range = { fromMs: START_MS, toMs: START_MS + 5_000, samplesMax: 100 };
      const found = await archive.readMany({ cluster: "khab", metric, alike: columns, ...range });
      values.push(found?.map(({ name, series }) => [name, series.kind === "number" && series.values[0]]));
    }
    expect(values).toEqual([[["n1", 0]], [["n1", 1]]]);
    expect(listQueries().map(({ query: text }) => text)).toEqual([
      '{__name__="ganglia_cpu",cluster="khab",mode="idle"}[5001ms]',
    ]);
  });

  test("runs at most four queries concurrently", async () => {
    const archive = await openWithSamples();
    const { status, body } = createMatrixResponse([1_700_000_000, "1"]);
    const held: ServerResponse[] = [];
    const release = () => {
      for (const response of held.splice(0)) response.writeHead(status).end(body);
    };
    let maxInFlight = 0;
    for (let i = 0; i < 12; i++) {
      server.responses.push((response) => {
        maxInFlight = Math.max(maxInFlight, held.push(response));
        // Responses are held until four queries are waiting, however slowly they arrive. The delay gives a fifth query
        // a chance to arrive.
        if (held.length === 4) setTimeout(release, 20);
      });
    }
    const found = await Promise.all(Array.from({ length: 12 }, () => archive.read(query())));
    expect(found.filter((series) => series !== undefined)).toHaveLength(12);
    expect(maxInFlight).toBe(4);
  });

  test("cancels in-flight queries when closing", async () => {
    const archive = await openWithSamples();
    server.responses.push(() => {});
    const read = archive.read(query());
    read.catch(() => {});
    await waitForRequests(1);
    await archive.close();
    await expect(read).rejects.toThrow("the request was aborted");
  });
});
