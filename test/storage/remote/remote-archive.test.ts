/** Writing and reading over HTTP, with a server that fails in various ways. The clock is virtual. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { uncompress } from "snappyjs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { RemoteArchive } from "../../../storage/remote/remote-archive.js";
import { until } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { KeptLog } from "../support/sqlite.js";
import { decode } from "./support/decoded-write.js";
import { remoteConfig } from "./support/remote.js";
import { type ScriptedServer, scriptedServer } from "./support/scripted-server.js";

const START_MS = 1_700_000_000_000;
const KEY = { cluster: "khab", host: "n1", metric: "load_one" };

function batch(from: number, count: number, key = KEY): SeriesBatch {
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
let log: KeptLog;
let opened: RemoteArchive[];

beforeEach(async () => {
  server = await scriptedServer();
  clock = new VirtualClock(START_MS);
  log = new KeptLog();
  opened = [];
});
afterEach(async () => {
  for (const archive of opened) await archive.close();
  await server.stop();
});

function open(options: Record<string, unknown> = {}): RemoteArchive {
  const config = remoteConfig({
    write: `${server.url}/api/v1/write?tenant=secret`,
    query: `${server.url}/prom/`,
    since: "2023-11-14",
    ...options,
  });
  const archive = new RemoteArchive({ config, clock, log });
  opened.push(archive);
  return archive;
}

const count = (archive: RemoteArchive, name: string) => archive.health().counters[name];
/** Returns the times of all samples in a request. */
const timesOf = (body: Buffer = Buffer.alloc(0)) =>
  decode(body).flatMap(({ samples }) => samples.map(([timeMs]) => timeMs));
const requests = (wanted: number) => until(() => server.received.length >= wanted);

describe("writing", () => {
  test("one POST with the protocol's headers, to the configured path", async () => {
    const archive = open();
    await archive.append([batch(0, 3)]);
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

  test("headers, user and password: secrets are read from files for each request", async () => {
    const directory = mkdtempSync(join(tmpdir(), "grate-remote-"));
    const file = join(directory, "secret");
    writeFileSync(file, "one\n");
    const archive = open({
      headers: { "X-Scope-OrgID": "khab", "X-Key": { file } },
      "basic-auth": { user: "grate", password: { file } },
    });
    await archive.append([batch(0, 1)]);
    writeFileSync(file, "two");
    await archive.append([batch(1, 1)]);
    const sent = server.received.map(({ headers }) => [
      headers["x-scope-orgid"],
      headers["x-key"],
      headers.authorization,
    ]);
    const basic = (password: string) => `Basic ${Buffer.from(`grate:${password}`).toString("base64")}`;
    expect(sent).toEqual([
      ["khab", "one", basic("one")],
      ["khab", "two", basic("two")],
    ]);
    rmSync(directory, { recursive: true });
    await expect(archive.append([batch(2, 1)])).rejects.toThrow(`cannot read the header X-Key`);
    expect(server.received).toHaveLength(2);
  });

  test("many samples are sent in several requests, one at a time", async () => {
    const archive = open({ "samples-per-request": 10 });
    let under = 0;
    for (let i = 0; i < 4; i++) {
      server.answers.push((response) => {
        expect(++under).toBe(1);
        setImmediate(() => {
          under--;
          response.writeHead(204).end();
        });
      });
    }
    await archive.append([batch(0, 25), batch(0, 9, { ...KEY, host: "n2" })]);
    expect(server.received).toHaveLength(4);
    expect(count(archive, "sentSamplesTotal")).toBe(34);
  });

  test("text is skipped", async () => {
    const archive = open();
    const timesMs = Float64Array.of(START_MS);
    await archive.append([{ key: KEY, type: "string", units: "", series: { kind: "text", timesMs, texts: ["a"] } }]);
    expect(server.received).toEqual([]);
  });
});

describe("a series that has ended", () => {
  const lasting = (from: number, host: string): SeriesBatch => ({ ...batch(from, 1, { ...KEY, host }), tmaxS: 20 });

  test("gets one marker after all samples of the spill, in a separate request", async () => {
    const archive = open();
    await archive.append([lasting(0, "n1"), lasting(0, "n2")]);
    await archive.endSpill();
    await archive.append([lasting(900, "n2")]);
    await archive.endSpill();
    await archive.endSpill();
    expect(server.received).toHaveLength(3);
    const body = Buffer.from(uncompress(server.received[2]?.body ?? Buffer.alloc(0)));
    // Value: the NaN of 0x7ff0000000000002, lowest byte first. Its time is 80 s after the last sample.
    expect(body.includes(Buffer.from("020000000000f07f", "hex"))).toBe(true);
    expect(body.includes("n1") && !body.includes("n2")).toBe(true);
    expect(count(archive, "endedSeriesTotal")).toBe(1);
  });

  test("gets its marker with the next spill if the store did not accept it", async () => {
    const archive = open();
    await archive.append([lasting(0, "n1"), lasting(900, "n2")]);
    server.answers.push(503);
    await expect(archive.endSpill()).rejects.toMatchObject({ code: "storage-remote" });
    await archive.endSpill();
    await archive.endSpill();
    expect(count(archive, "endedSeriesTotal")).toBe(1);
    expect(count(archive, "sentSamplesTotal")).toBe(3);
  });

  test("cannot be reported after the archive was closed", async () => {
    const archive = open();
    await archive.close();
    await expect(archive.endSpill()).rejects.toMatchObject({ code: "storage-closed" });
  });
});

describe("a failed append rejects, and can be repeated", () => {
  const cases: [name: string, answer: ScriptedServer["answers"][number], words: string][] = [
    ["a server error", { status: 500, body: "disk\u0007 full\n" }, "HTTP 500: disk full"],
    ["too many requests", 429, "HTTP 429"],
    ["a closed connection", (response) => void response.destroy(), "cannot write to"],
    // Not followed, because the headers are meant for one address.
    ["a redirect", { status: 307, headers: { location: "/elsewhere" } }, "HTTP 307"],
  ];
  test.each(cases)("%s", async (_, answer, words) => {
    const archive = open({ "samples-per-request": 2 });
    server.answers.push(204, answer);
    const wanted = { code: "storage-remote", message: expect.stringContaining(words) };
    await expect(archive.append([batch(0, 5)])).rejects.toMatchObject(wanted);
    expect(server.received).toHaveLength(2);
    await archive.append([batch(0, 5)]);
    expect(archive.health()).toMatchObject({ message: "", counters: { failuresTotal: 1, sentSamplesTotal: 7 } });
    expect(new Set(server.received.map(({ path }) => path))).toEqual(new Set(["/api/v1/write?tenant=secret"]));
  });

  test("a server that does not answer in time", async () => {
    const archive = open({ timeout: "5s" });
    server.answers.push(() => {});
    const appended = expect(archive.append([batch(0, 1)])).rejects.toThrow("no answer within 5000 ms");
    await requests(1);
    await clock.advance(5_000);
    await appended;
  });
});

describe("rejected samples are dropped", () => {
  test.each([400, 401, 404, 409, 413, 422])(
    "HTTP %i: counted and logged with the reason; later samples are sent",
    async (status) => {
      const archive = open({ "samples-per-request": 2 });
      server.answers.push({ status, body: "out of order sample" });
      await archive.append([batch(1, 5)]);
      expect(server.received).toHaveLength(3);
      expect(archive.health().counters).toMatchObject({
        rejectedSamplesTotal: 2,
        sentSamplesTotal: 3,
        failuresTotal: 0,
      });
      expect(log.lines).toEqual([
        `warn ${server.url}/api/v1/write rejects 2 samples, they are dropped: HTTP ${status}: out of order sample`,
      ]);
    },
  );

  test("rejections are logged once a minute, with the number of samples", async () => {
    const archive = open({ "samples-per-request": 1 });
    for (let i = 0; i < 6; i++) server.answers.push(400);
    await archive.append([batch(0, 5)]);
    await clock.advance(60_000);
    await archive.append([batch(5, 1)]);
    expect(log.lines.map((line) => /rejects (\d+)/.exec(line)?.[1])).toEqual(["1", "5"]);
    expect(archive.health().message).toContain("samples are rejected: HTTP 400");
  });
});

describe("samples that the store may already have", () => {
  /** Like Prometheus, rejects a whole request if one of its samples is not newer than the newest. */
  const strict = () => {
    let newestMs = START_MS + 3_000;
    for (let i = 0; i < 40; i++) {
      server.answers.push((response) => {
        const timesMs = timesOf(server.received.at(-1)?.body);
        const isNew = timesMs.every((timeMs) => timeMs > newestMs);
        if (isNew) newestMs = Math.max(...timesMs);
        response.writeHead(isNew ? 204 : 400).end("out of order sample");
      });
    }
    return () => newestMs;
  };

  test("from an earlier process: only those are dropped", async () => {
    clock = new VirtualClock(START_MS + 60_000);
    const newestMs = strict();
    const archive = open();
    await archive.append([batch(0, 20)]);
    expect(newestMs()).toBe(START_MS + 19_000);
    expect(archive.health().counters).toMatchObject({ sentSamplesTotal: 16, rejectedSamplesTotal: 4 });
  });

  test("a rejected request with only newer samples is not repeated", async () => {
    clock = new VirtualClock(START_MS - 1);
    const archive = open();
    server.answers.push(400);
    await archive.append([batch(0, 20)]);
    expect(server.received).toHaveLength(1);
    expect(count(archive, "rejectedSamplesTotal")).toBe(20);
  });

  test("from this process: skipped", async () => {
    const archive = open();
    await archive.append([batch(0, 5)]);
    await archive.append([batch(0, 7)]);
    await archive.append([batch(2, 4)]);
    expect(server.received.map(({ body }) => timesOf(body).length)).toEqual([5, 2]);
  });
});

test("closing waits for the current request, but not forever", async () => {
  const archive = open();
  server.answers.push(() => {});
  const appended = expect(archive.append([batch(0, 1)])).rejects.toMatchObject({ code: "storage-remote" });
  await requests(1);
  const closed = archive.close();
  await clock.advance(2_000);
  await closed;
  await appended;
  expect(clock.pendingTimers).toBe(0);
});

describe("reading back", () => {
  const matrix = (...values: unknown[]) => ({
    status: 200,
    body: JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: {}, values }] } }),
  });
  const written = async (options: Record<string, unknown> = {}) => {
    clock = new VirtualClock(START_MS + 10_000);
    const archive = open(options);
    await archive.append([batch(0, 10)]);
    server.received.length = 0;
    return archive;
  };
  const query = (fromMs = START_MS, toMs = START_MS + 5_000) => ({ key: KEY, fromMs, toMs });
  const asked = () => server.received.map(({ body }) => Object.fromEntries(new URLSearchParams(body.toString())));

  test("the query selects exactly the series, and samples outside the range are removed", async () => {
    const archive = await written({ labels: { site: "north" } });
    server.answers.push(
      matrix([1_699_999_999.999, "9"], [1_700_000_000, "0"], [1_700_000_004, "4"], [1_700_000_005, "5"]),
    );
    const series = await archive.read(query());
    expect([...(series?.timesMs ?? [])]).toEqual([START_MS, START_MS + 4_000]);
    expect(server.received[0]?.path).toBe("/prom/api/v1/query");
    expect(asked()).toEqual([
      {
        query: '{__name__="ganglia_load_one",site="north",cluster="khab",host="n1",metric=""}[5001ms]',
        time: "1700000005.000",
      },
    ]);
  });

  test("the coverage is from `since`, or 400 days ago, until now", async () => {
    const archive = await written();
    expect(await archive.coverage()).toEqual({ fromMs: Date.UTC(2023, 10, 14), toMs: START_MS + 10_000 });
    server.answers.push(matrix());
    await archive.read(query(Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY));
    expect(asked()).toMatchObject([{ query: expect.stringContaining("[80010002ms]"), time: "1700000010.001" }]);
    expect(await archive.read(query(START_MS + 10_001, START_MS + 20_000))).toBeUndefined();
    expect(server.received).toHaveLength(1);
    expect(await open({ since: undefined }).coverage()).toEqual({
      fromMs: START_MS + 10_000 - 400 * 86_400_000,
      toMs: START_MS + 10_000,
    });
  });

  test("with `since`, older history is read in pieces", async () => {
    const archive = await written({ since: "2023-09-01" });
    expect(await archive.coverage()).toEqual({ fromMs: Date.UTC(2023, 8, 1), toMs: START_MS + 10_000 });
    server.answers.push(matrix([1_694_000_000, "1"]), matrix(), matrix([1_700_000_000, "2"]));
    const series = await archive.read(query(0, START_MS + 1_000));
    expect([...(series?.timesMs ?? [])]).toEqual([1_694_000_000_000, START_MS]);
    expect(server.received).toHaveLength(3);
  });

  test("without `query`, nothing is read, and the coverage is undefined", async () => {
    const archive = await written({ query: undefined });
    expect(await archive.coverage()).toBeUndefined();
    expect(await archive.read(query())).toBeUndefined();
    expect(server.received).toEqual([]);
  });

  const bad: [name: string, answer: ScriptedServer["answers"][number], words: string][] = [
    ["an error", { status: 422, body: '{"error":"too many samples"}' }, 'HTTP 422: {"error":"too many samples"}'],
    ["an HTML page", { status: 200, body: "<html>login</html>" }, "it is not JSON"],
    ["a redirect", { status: 302, headers: { location: "/" } }, "HTTP 302"],
    ["no answer", (response) => void response.destroy(), "cannot read"],
  ];
  test.each(bad)("%s rejects, with the reason", async (_, answer, words) => {
    const archive = await written();
    server.answers.push(answer);
    await expect(archive.read(query())).rejects.toMatchObject({
      code: "storage-remote",
      message: expect.stringContaining(words),
    });
  });

  test("an endless answer is aborted", async () => {
    const archive = await written();
    let closed = false;
    server.answers.push((response) => {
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
    await until(() => closed);
  });

  test("many series are read with one query, or if the answer is too large, with one for each half of the range", async () => {
    clock = new VirtualClock(START_MS + 7_199_000);
    const archive = open();
    const hosts = ["n1", "n2"];
    const long = Buffer.alloc(81_000_000, " ");
    const answer = (timeS: number) => ({
      status: 200,
      body: JSON.stringify({
        status: "success",
        data: {
          resultType: "matrix",
          result: hosts.map((host) => ({ metric: { host }, values: [[timeS, host.slice(1)]] })),
        },
      }),
    });
    server.answers.push({ status: 200, body: long }, answer(1_700_000_000), answer(1_700_007_199));
    const many = { cluster: "khab", metric: "load_one", fromMs: START_MS, toMs: 9e12, samplesMax: 1e6 };
    const found = await archive.readMany({ ...many, endsMs: new Map([["n2", START_MS + 1_000]]) });
    expect(found?.map(({ name, series }) => [name, [...series.timesMs]])).toEqual([
      ["n1", [START_MS, START_MS + 7_199_000]],
      ["n2", [START_MS]],
    ]);
    expect(asked().map(({ query: text }) => /\[(\d+)ms\]/.exec(text ?? "")?.[1])).toEqual([
      "7199002",
      "3599502",
      "3599501",
    ]);
  });

  test("columns of one metric that are read together need one query", async () => {
    const archive = await written();
    const alike = ["0", "1"].map((cpu) => `cpu{cpu="${cpu}",mode="idle"}`);
    const result = ["0", "1"].map((cpu) => ({
      metric: { __name__: "ganglia_cpu", cluster: "khab", host: "n1", cpu, mode: "idle" },
      values: [[START_MS / 1_000, cpu]],
    }));
    const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
    server.answers.push({ status: 200, body });
    const values: unknown[] = [];
    for (const metric of alike) {
      const range = { fromMs: START_MS, toMs: START_MS + 5_000, samplesMax: 100 };
      const found = await archive.readMany({ cluster: "khab", metric, alike, ...range });
      values.push(found?.map(({ name, series }) => [name, series.kind === "number" && series.values[0]]));
    }
    expect(values).toEqual([[["n1", 0]], [["n1", 1]]]);
    expect(asked().map(({ query: text }) => text)).toEqual([
      '{__name__="ganglia_cpu",cluster="khab",mode="idle"}[5001ms]',
    ]);
  });

  test("at most four queries run at a time", async () => {
    const archive = await written();
    const { status, body } = matrix([1_700_000_000, "1"]);
    const held: ServerResponse[] = [];
    const release = () => {
      for (const response of held.splice(0)) response.writeHead(status).end(body);
    };
    let most = 0;
    for (let i = 0; i < 12; i++) {
      server.answers.push((response) => {
        most = Math.max(most, held.push(response));
        // Nothing is answered until four are waiting, however slowly they arrive; the delay is a fifth one's chance.
        if (held.length === 4) setTimeout(release, 20);
      });
    }
    const found = await Promise.all(Array.from({ length: 12 }, () => archive.read(query())));
    expect(found.filter((series) => series !== undefined)).toHaveLength(12);
    expect(most).toBe(4);
  });

  test("closing cancels running queries", async () => {
    const archive = await written();
    server.answers.push(() => {});
    const read = archive.read(query());
    read.catch(() => {});
    await requests(1);
    await archive.close();
    await expect(read).rejects.toThrow("it was ended");
  });
});
