/** Tests the store in its worker thread. The worker runs the current sources, which are compiled for the test. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createLogger, silentLogger } from "../../../core/base/log.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { openStorage, type Storage } from "../../../storage/open.js";
import { WorkerClient } from "../../../storage/worker/worker-client.js";
import { describeArchive } from "../../contract/archive-contract.js";
import { waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { compile } from "../support/compiled.js";
import { createFakeWorker } from "../support/fake-worker.js";
import { DEFAULT_CONFIG } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const compiled = await compile("storage/worker/worker.ts");
const workerUrl = compiled.url("storage/worker/worker.ts");
afterAll(() => compiled.remove());

const open = (stateDir: string, logger = silentLogger) =>
  openStorage({ stateDir, config: DEFAULT_CONFIG, logger, clock: systemClock, workerUrl });

/**
 * The contract tests to run. They cover every call with both numbers and text. The full contract is tested against
 * SQLite without a worker thread.
 */
const CONTRACT_SUBSET = [
  "has exactly the declared capabilities",
  "appended samples can be read",
  "stores text and numbers across many appends",
  "ends an aggregated series early on request",
  "handles many concurrent appends and queries",
  "spans from the earliest to the latest sample across all series",
  "everything survives a restart",
  "concurrent appends and reads all complete in order",
  "can be closed twice, and rejects every call afterwards",
];

describeArchive(
  "sqlite in its worker",
  async () => {
    const directory = createTemporaryDirectory();
    const opened: Storage[] = [];
    const openOne = async () => {
      const storage = await open(directory.path);
      opened.push(storage);
      return storage.archive;
    };
    return {
      archive: await openOne(),
      reopen: openOne,
      cleanup: async () => {
        for (const storage of opened) await storage.close();
        directory.remove();
      },
    };
  },
  [],
  CONTRACT_SUBSET,
);

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

const KEY = { cluster: "khab", host: "node1", metric: "load_one" };
const READ = { key: KEY, fromMs: 0, toMs: 9e12 };
function createBatch(...timesMs: number[]): SeriesBatch {
  const times = Float64Array.from(timesMs);
  return { key: KEY, type: "float", units: "", series: { kind: "number", timesMs: times, values: times.slice() } };
}

test("does not mix up samples between appends of different lengths", async () => {
  const storage = await open(join(directory.path, "parts"));
  const lengths = [900, 3, 20_000, 1, 4_000, 0, 20_001, 7];
  let fromMs = 0;
  const all: number[] = [];
  for (const length of lengths) {
    const times = Array.from({ length }, (_, i) => fromMs + 1_000 * (i + 1));
    fromMs = times.at(-1) ?? fromMs;
    all.push(...times);
    await storage.archive.append([createBatch(...times), { ...createBatch(...times), key: { ...KEY, host: "node2" } }]);
  }
  for (const host of ["node1", "node2"]) {
    const series = await storage.archive.read({ ...READ, key: { ...KEY, host } });
    expect(series?.kind === "number" && [[...series.timesMs], [...series.values]]).toEqual([all, all]);
  }
  await storage.close();
});

describe("openStorage", () => {
  test("creates the state directory", async () => {
    const storage = await open(join(directory.path, "made"));
    expect(storage.archive.traits).toEqual({
      name: "sqlite",
      resolutionMs: 0,
      exact: true,
      text: true,
      visibilityDelayMs: 0,
    });
    await storage.close();
  });

  test("stores samples and events in the same store and closes both together", async () => {
    const { archive, events, close } = await open(join(directory.path, "both"));
    const event: AlertEvent = {
      sequence: 7,
      timeMs: 1,
      kind: "fired",
      trigger: "t",
      labels: { cluster: "c", host: "h" },
      severity: "info",
      incident: "e",
      message: "m",
      details: { a: "b" },
    };
    await Promise.all([archive.append([createBatch(1, 2)]), events.append([event])]);
    expect(await events.read({ limit: 9 })).toEqual([event]);
    expect(await events.read({ limit: 9, beforeSequence: 7 })).toEqual([]);
    await close();
    await expect(events.read({ limit: 9 })).rejects.toMatchObject({ code: "storage-closed" });
    await expect(archive.read(READ)).rejects.toMatchObject({ code: "storage-closed" });
  });

  test("reports a file that is not a database with an actionable one-line error", async () => {
    const stateDir = join(directory.path, "bad");
    await (await open(stateDir)).close();
    writeFileSync(join(stateDir, "history.db"), "sources: []\n".repeat(50));
    const unopened = await open(stateDir);
    const [health] = unopened.health();
    await unopened.close();
    expect(health).toMatchObject({
      isUnopened: true,
      message: expect.stringMatching(/^\S+history\.db is not a valid Grate SQLite database: .* Move it aside .*$/),
    });
  });

  test("logs the store's messages", async () => {
    const lines: string[] = [];
    const logger = createLogger("test", "info", { write: (line: string) => void lines.push(line) });
    const stateDir = join(directory.path, "unclean");
    const storage = await open(stateDir);
    // A second instance opens the file before the first instance has closed it.
    const second = await open(stateDir, logger);
    await second.close();
    await storage.close();
    expect(lines.map((line) => (JSON.parse(line) as { msg: string }).msg)).toEqual([
      `${join(stateDir, "history.db")} was not closed cleanly; the integrity check found no damage`,
    ]);
  });

  test("preserves error codes across threads", async () => {
    const storage = await open(join(directory.path, "faults"));
    await expect(storage.archive.append([createBatch(2, 1)])).rejects.toMatchObject({ code: "storage-bad-batch" });
    await expect(storage.events.append([{ sequence: 0.5 } as AlertEvent])).rejects.toMatchObject({
      name: "StorageError",
      code: "storage-bad-batch",
    });
    await storage.close();
  });
});

describe("worker client", () => {
  let clock: VirtualClock;
  let client: WorkerClient;
  let lines: { msg: string; level: string }[];
  let number = 0;
  beforeEach(() => {
    clock = new VirtualClock();
    lines = [];
  });
  afterEach(() => client.close());

  /**
   * Creates a client for a fake worker.
   * @param script see createFakeWorker
   */
  function createClient(script: string, limits: { requestsMax?: number; bytesMax?: number } = {}): WorkerClient {
    const url = createFakeWorker(directory.path, `worker${++number}`, script);
    const data = { role: "grate-store", store: "sqlite", stateDir: directory.path, config: DEFAULT_CONFIG } as const;
    const logger = createLogger("test", "info", { write: (line: string) => void lines.push(JSON.parse(line)) });
    client = new WorkerClient({ url, data, clock, logger, ...limits });
    return client;
  }
  const coverage = () => client.request({ op: "coverage" });
  const read = () => client.request({ op: "read", args: [READ] });
  const getLoggedErrors = () => lines.filter(({ level }) => level === "error").map(({ msg }) => msg);

  /** A worker script that handles coverage and close requests, and crashes on a read request. */
  const CRASHING_WORKER = `
    post(opened);
    on((id, { op }) => {
      if (op === "coverage") post({ kind: "done", id, value: "here" });
      if (op === "read") throw new Error("out of luck");
      if (op === "close") { post({ kind: "done", id }); parentPort.close(); }
    });
  `;

  test("rejects all pending requests with the cause when the worker dies", async () => {
    await createClient(CRASHING_WORKER).start();
    const waiting = [client.request({ op: "append", part: "events", args: [[]] }), read(), coverage()];
    for (const result of await Promise.allSettled(waiting)) {
      expect(result).toMatchObject({ status: "rejected", reason: { code: "storage-crashed" } });
    }
    await expect(waiting[0]).rejects.toThrow(
      "the storage worker died: out of luck; an append in progress may or may not",
    );
    expect(getLoggedErrors()).toEqual([expect.stringContaining("out of luck")]);
  });

  test("starts a new worker on the next call once the backoff has elapsed", async () => {
    await createClient(CRASHING_WORKER).start();
    await expect(read()).rejects.toMatchObject({ code: "storage-crashed" });
    await expect(coverage()).rejects.toThrow(
      "out of luck; an append in progress may or may not have been written, and is safe to retry; the storage will be reopened in 1s",
    );
    await clock.advance(999);
    await expect(coverage()).rejects.toThrow("will be reopened in 1ms");
    await clock.advance(1);
    expect(await coverage()).toBe("here");
  });

  test("doubles the backoff up to one minute and resets it after a response", async () => {
    await createClient(CRASHING_WORKER).start();
    for (const waitMs of [1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]) {
      await expect(read()).rejects.toThrow("out of luck");
      await clock.advance(waitMs - 1);
      await expect(read()).rejects.toThrow("will be reopened in 1ms");
      await clock.advance(1);
    }
    expect(await coverage()).toBe("here");
    await expect(read()).rejects.toThrow("out of luck");
    await clock.advance(1_000);
    expect(await coverage()).toBe("here");
  });

  test("treats a worker that exits unexpectedly as dead", async () => {
    await createClient("post(opened); on(() => process.exit(3));").start();
    await expect(coverage()).rejects.toThrow("the storage worker died: it exited with code 3");
  });

  test("reports the reason only once when the store is on a network file system", async () => {
    await expect(
      createClient(
        `post({ kind: "not-opened", error: { code: "storage-network-file-system", message: "NFS" } }); parentPort.close();`,
      ).start(),
    ).rejects.toMatchObject({ name: "StorageError", code: "storage-network-file-system", message: "NFS" });
    expect(lines).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });

  test("reports a missing worker file", async () => {
    createClient("");
    client = new WorkerClient({
      url: new URL("file:///nowhere/worker.js"),
      data: { role: "grate-store", store: "sqlite", stateDir: "/", config: DEFAULT_CONFIG },
      clock,
      logger: silentLogger,
    });
    await client.start();
    await expect(coverage()).rejects.toMatchObject({
      code: "storage-crashed",
      message: expect.stringContaining("/nowhere/worker.js"),
    });
  });

  test("rejects new requests when too many are pending, but completes the earlier ones", async () => {
    await createClient(CRASHING_WORKER, { requestsMax: 3 }).start();
    const waiting = [coverage(), coverage(), coverage()];
    await expect(coverage()).rejects.toMatchObject({
      code: "storage-busy",
      message: expect.stringContaining("3 requests"),
    });
    expect(await Promise.all(waiting)).toEqual(["here", "here", "here"]);
    expect(await coverage()).toBe("here");
  });

  test("rejects a request that exceeds the byte limit", async () => {
    await createClient(CRASHING_WORKER, { bytesMax: 1_000 }).start();
    const waiting = client.request({ op: "coverage" }, [], 600);
    await expect(client.request({ op: "coverage" }, [], 401)).rejects.toMatchObject({ code: "storage-busy" });
    await expect(client.request({ op: "coverage" }, [], 1_001)).rejects.toMatchObject({ code: "storage-too-much" });
    expect(await waiting).toBe("here");
    expect(await client.request({ op: "coverage" }, [], 1_000)).toBe("here");
  });

  test("rejects an unsendable request without affecting other requests", async () => {
    await createClient(CRASHING_WORKER, { requestsMax: 1 }).start();
    const details = { no: (() => {}) as unknown as string };
    await expect(client.request({ op: "append", part: "events", args: [[{ details }]] })).rejects.toThrow("clone");
    expect(await coverage()).toBe("here");
  });

  test("waits for pending requests when closing", async () => {
    await createClient(CRASHING_WORKER).start();
    const waiting = coverage();
    await Promise.all([client.close(), client.close()]);
    expect(await waiting).toBe("here");
    await expect(coverage()).rejects.toMatchObject({ code: "storage-closed" });
    expect(clock.pendingTimers).toBe(0);
    expect(lines).toEqual([]);
  });

  test("reports an unresponsive store and times out its requests", async () => {
    await createClient(`post(opened); on((id, { op }) => op === "close" && parentPort.close());`).start();
    await clock.advance(3_600_000);
    const timedOut = expect(coverage()).rejects.toMatchObject({
      code: "storage-busy",
      message: "cannot coverage: no response within 2m",
    });
    expect(client.health.message).toBe("");
    await clock.advance(12_345);
    expect(client.health.message).toBe("no response for 12s");
    await clock.advance(120_000);
    await timedOut;
    expect(client.health.message).toBe("no response for 2m 12s");
  });

  test("reports a slow-opening store without blocking, and uses the store once it opens", async () => {
    const channel = new BroadcastChannel("disk");
    const starting = createClient(`
      const disk = new BroadcastChannel("disk");
      disk.onmessage = () => post(opened);
      on((id, { op }) => {
        post({ kind: "done", id, value: "here" });
        if (op === "close") { disk.close(); parentPort.close(); }
      });
      disk.postMessage("hangs");
    `).start();
    await new Promise((resolve) => {
      channel.onmessage = resolve;
    });
    await clock.advance(30_000);
    await starting;
    expect(client.health.message).toContain("did not open within 30s");
    expect(getLoggedErrors()).toEqual([client.health.message]);
    await expect(coverage()).rejects.toMatchObject({ code: "storage-busy" });
    channel.postMessage("answers");
    await waitUntil(() => client.health.message === "");
    expect(await coverage()).toBe("here");
    channel.close();
  });

  test("considers an idle store healthy no matter how long ago it last responded", async () => {
    await createClient(CRASHING_WORKER).start();
    await coverage();
    await clock.advance(3_600_000);
    expect(client.health.message).toBe("");
  });

  test("terminates a worker that fails to close", async () => {
    await createClient("post(opened); on(() => {});").start();
    const waiting = expect(coverage()).rejects.toMatchObject({ code: "storage-crashed" });
    const closed = client.close();
    await clock.advance(4_000);
    await closed;
    await waiting;
    expect(lines.map(({ msg }) => msg)).toEqual([
      "cannot close the storage, killing its thread: it did not close within 4s",
    ]);
  });

  test("can close a store whose worker has died", async () => {
    await createClient(CRASHING_WORKER).start();
    await expect(read()).rejects.toThrow("out of luck");
    await client.close();
    await expect(coverage()).rejects.toMatchObject({ code: "storage-closed" });
  });
});
