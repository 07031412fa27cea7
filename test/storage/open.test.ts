import { renameSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { silentLogger } from "../../core/base/log.js";
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import { storageSchema } from "../../storage/config.js";
import { openStorage, type Storage } from "../../storage/open.js";
import { openReader } from "../../storage/open-reader.js";
import { waitUntil } from "../support/loopback.js";
import { type ScriptedServer, startScriptedServer } from "./remote/support/scripted-server.js";
import { compile } from "./support/compiled.js";
import { createTemporaryDirectory } from "./support/temporary.js";

const compiled = await compile("storage/worker/worker.ts");
const workerUrl = compiled.url("storage/worker/worker.ts");
afterAll(() => compiled.remove());

const KEY = { cluster: "khab", host: "node1", metric: "load_one" };
const START_MS = 1_700_000_000_000;
function createBatch(...values: number[]): SeriesBatch {
  const timesMs = Float64Array.from(values, (value) => START_MS + value * 15_000);
  return { key: KEY, type: "float", units: "", series: { kind: "number", timesMs, values: Float64Array.from(values) } };
}

let server: ScriptedServer;
let directory: ReturnType<typeof createTemporaryDirectory>;
let storage: Storage | undefined;
beforeEach(async () => {
  server = await startScriptedServer();
  directory = createTemporaryDirectory();
  storage = undefined;
});
afterEach(async () => {
  await storage?.close();
  await server.stop();
  directory.remove();
});

async function open(input: Record<string, unknown>): Promise<Storage> {
  const config = storageSchema.parse(input);
  storage = await openStorage({
    stateDir: directory.path,
    config,
    logger: silentLogger,
    clock: systemClock,
    workerUrl,
  });
  return storage;
}

test("events persist across a restart", async () => {
  const { events } = await open({});
  await events.append([{ sequence: 7, timeMs: 1 } as AlertEvent]);
  await storage?.close();
  expect(await (await open({})).events.read({ limit: 9 })).toEqual([{ sequence: 7, timeMs: 1 }]);
});

test("a separate reader sees the same data in all stores, including later samples and new files", async () => {
  const rrd = { rras: ["RRA:AVERAGE:0.5:1:500"] };
  const first = await open({ sqlite: { file: "first.db" }, rrd });
  await first.archive.append([createBatch(1, 2, 3, 4, 5)]);
  await first.close();
  const input = { sqlite: { file: "second.db" }, rrd };
  const { archive } = await open(input);
  await archive.append([createBatch(100, 101, 102)]);
  const warnings: string[] = [];
  const log = { info() {}, warn: (text: string) => void warnings.push(text) };
  const context = { stateDir: directory.path, config: storageSchema.parse(input), clock: systemClock, log };
  const reader = await openReader(context);
  // Only the writer knows exactly how far back an RRD file reaches.
  const all = { key: KEY, fromMs: START_MS + 20_000, toMs: START_MS + 3_600_000 };
  const readSamples = async () => {
    const found = await reader.read(all);
    expect(found).toEqual(await archive.read(all));
    expect((await reader.coverage())?.toMs).toBe((await archive.coverage())?.toMs);
    return found?.timesMs.length ?? 0;
  };
  const before = await readSamples();
  expect(before).toBeGreaterThan(3);
  await archive.append([createBatch(103, 104)]);
  expect(await readSamples()).toBe(before + 2);
  const file = join(directory.path, "second.db");
  expect(warnings).toEqual([]);
  for (const suffix of ["", "-wal", "-shm"]) renameSync(`${file}${suffix}`, join(directory.path, `moved${suffix}`));
  await expect(reader.read(all)).rejects.toThrow(`cannot open ${file}`);
  await storage?.close();
  const { archive: next } = await open(input);
  await next.append([createBatch(120, 121)]);
  const newest = await reader.read({ ...all, fromMs: START_MS + 110 * 15_000 });
  expect(newest).toMatchObject({ values: Float64Array.of(120, 121) });
  await reader.close();
});

describe("SQLite with a remote store", () => {
  const createRemoteConfig = () => ({ remote: { write: `${server.url}/api/v1/write`, query: server.url } });
  const getHealth = (store: string) => storage?.health().find((health) => health.store === store);

  test("appends to both stores, reads from SQLite and reports the health of each store", async () => {
    const { archive } = await open(createRemoteConfig());
    expect(archive.traits).toMatchObject({ name: "sqlite", exact: true, text: true, visibilityDelayMs: 0 });
    await archive.append([createBatch(1, 2, 3)]);
    expect(await archive.read({ key: KEY, fromMs: 0, toMs: 9e12 })).toMatchObject({ values: Float64Array.of(1, 2, 3) });
    expect(server.received.map(({ path }) => path)).toContain("/api/v1/write");
    await waitUntil(() => getHealth("remote")?.counters["sentSamplesTotal"] === 3);
    expect(getHealth("remote")).toMatchObject({ message: "", counters: { behindMs: 0 } });
    expect(getHealth("sqlite")).toEqual({ store: "sqlite", message: "", counters: { damagedFiles: 0 } });
  });

  test("an unavailable server is reported, does not block appends and catches up after a restart", async () => {
    server.responses.push({ status: 503, body: "not now" });
    const first = await open(createRemoteConfig());
    await first.archive.append([createBatch(1, 2, 3)]);
    expect(getHealth("remote")?.message).toContain(
      "HTTP 503: not now; samples since 2023-11-14T22:13:35.000Z have not been written",
    );
    expect(getHealth("remote")?.counters["behindMs"]).toBeGreaterThan(0);
    await first.close();
    const { archive } = await open(createRemoteConfig());
    await archive.endSpill?.([]);
    await waitUntil(() => getHealth("remote")?.counters["behindMs"] === 0);
    expect(getHealth("remote")?.counters["sentSamplesTotal"]).toBe(3);
  });
});
