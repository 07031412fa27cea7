/**
 * Tests that updates go through a real rrdcached, that reads include its buffered updates, and that dropped updates are
 * detected.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getLastUpdateS, readLiveView, withRrdFile } from "rrd-ts";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { parseArchives } from "../../../storage/gmetad/archive/archives.js";
import { parseDaemonAddress } from "../../../storage/gmetad/archive/daemon/daemon-address.js";
import { DaemonFiles } from "../../../storage/gmetad/archive/daemon/daemon-files.js";
import { formatUpdateLines } from "../../../storage/gmetad/archive/daemon/update-lines.js";
import { RrdArchive } from "../../../storage/gmetad/archive/rrd-archive.js";
import { findProgram } from "../../setup/peers.mjs";
import { describeWithPeers } from "../../support/peer-test.js";
import { eventually } from "../../support/rig/eventually.js";
import { type RunningProcess, startProcess } from "../../support/rig/process.js";

const START_S = 1_700_000_100 - (1_700_000_100 % 600);

let folder: string;
let rrds: string;
const warnings: string[] = [];
const opened: RrdArchive[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "grate-rrdcached-"));
  rrds = join(folder, "rrds");
  mkdirSync(rrds);
  warnings.length = 0;
});
afterEach(async () => {
  for (const archive of opened.splice(0)) await archive.close();
  rmSync(folder, { recursive: true, force: true });
});

const log = { info: () => {}, warn: (message: string) => void warnings.push(message) };

function createDaemonFiles(address: string): DaemonFiles {
  const parsed = parseDaemonAddress(address);
  if (parsed === undefined) throw new Error(`${address} is no address`);
  return new DaemonFiles(parsed, systemClock, log);
}

/** Returns a free port on the loopback interface. */
function findFreePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once("error", reject);
    probe.listen(0, "127.0.0.1", () => {
      const { port } = probe.address() as AddressInfo;
      probe.close(() => resolve(port));
    });
  });
}

function open(address: string, mode: "read" | "write" = "write"): RrdArchive {
  const archive = new RrdArchive({
    directory: rrds,
    mode,
    stepS: 15,
    getArchives: (stepS) => parseArchives(["RRA:AVERAGE:0.5:1:400"], stepS),
    lowerCaseHosts: false,
    clock: systemClock,
    log,
    random: () => 0,
    daemon: createDaemonFiles(address),
  });
  opened.push(archive);
  return archive;
}

const KEY = { cluster: "my cluster", host: "n 1", metric: "load one" };
const FILE = "my cluster/n 1/load one.rrd";

function createBatch(fromS: number, ...values: number[]): SeriesBatch {
  const timesMs = Float64Array.from(values, (_, i) => (START_S + fromS + 15 * i) * 1_000);
  return { key: KEY, type: "float", units: "", series: { kind: "number", timesMs, values: Float64Array.from(values) } };
}
const readValues = async (archive: RrdArchive) => {
  const series = await archive.read({ key: KEY, fromMs: 0, toMs: 9e12 });
  return series?.kind === "number" ? [...series.values].filter((value) => !Number.isNaN(value)) : [];
};

describeWithPeers("the real rrdcached", ["rrdcached"], () => {
  let daemonDirectory: string;
  let daemon: RunningProcess;
  /** The daemon listens on both addresses. */
  let addresses: Readonly<Record<"socket" | "host and port", string>>;
  let address: string;
  beforeAll(async () => {
    daemonDirectory = mkdtempSync(join(tmpdir(), "grate-rrdcached-run-"));
    const socket = join(daemonDirectory, "socket");
    const hostAndPort = `127.0.0.1:${await findFreePort()}`;
    addresses = { socket, "host and port": hostAndPort };
    const listen = ["-l", `unix:${socket}`, "-l", hostAndPort];
    const args = [
      "-g",
      ...listen,
      "-p",
      join(daemonDirectory, "pid"),
      "-w",
      "3600",
      "-f",
      "7200",
      "-b",
      daemonDirectory,
    ];
    daemon = startProcess(findProgram("rrdcached") ?? "rrdcached", args, {});
    for (const each of Object.values(addresses)) {
      await eventually(`rrdcached's response at ${each}`, async () => {
        const probe = createDaemonFiles(each);
        const fileExists = await probe.flush("/none");
        probe.close();
        expect(fileExists, daemon.stderr()).toBe(true);
      });
    }
  });
  afterAll(async () => {
    await daemon?.stop();
    rmSync(daemonDirectory, { recursive: true, force: true });
  });

  const readLastUpdateOffset = () =>
    withRrdFile(join(rrds, FILE), "r", FILE, (file) => getLastUpdateS(readLiveView(file))) - START_S;

  describe.each(["socket", "host and port"] as const)("connected via %s", (kind) => {
    beforeEach(() => {
      address = addresses[kind];
    });

    test("reads include updates that are still buffered in the daemon", async () => {
      const archive = open(address);
      await archive.append([createBatch(0, 1, 2, 3)]);
      // The file has not changed since it was created, one step before the first sample.
      expect(readLastUpdateOffset()).toBe(-15);
      expect(await readValues(archive)).toEqual([1, 2, 3]);
      expect(readLastUpdateOffset()).toBe(30);
      await archive.append([createBatch(30, 9, 4)]);
      await archive.endSpill([]);
      expect(readLastUpdateOffset()).toBe(45);
      expect([await readValues(archive), archive.health().message, warnings]).toEqual([[1, 2, 3, 4], "", []]);
    });

    test("in read mode, reads include gmetad updates that are still buffered in the daemon", async () => {
      await open(address).append([createBatch(0, 1, 2, 3)]);
      expect(readLastUpdateOffset()).toBe(-15);
      expect(await readValues(open(address, "read"))).toEqual([1, 2, 3]);
    });

    test("counts and reports updates that the daemon accepts but later drops", async () => {
      const archive = open(address);
      await archive.append([createBatch(0, 1)]);
      expect(await readValues(archive)).toEqual([1]);
      // The daemon accepts an invalid value, but drops all later updates when it flushes the file.
      const other = createDaemonFiles(address);
      other.add(join(rrds, FILE), { stepS: 15, archives: [], dataSources: [] }, [START_S + 5], []);
      await other.send();
      other.close();
      await archive.append([createBatch(15, 2, 3)]);
      await archive.endSpill([]);
      expect(archive.health().counters).toMatchObject({ daemonDroppedFilesTotal: 1 });
      expect(archive.health().message).toContain("wrote them up to");
      expect(warnings).toHaveLength(1);
    });

    test("reports a rejected update with its file name", async () => {
      const archive = open(address);
      await archive.append([createBatch(0, 1)]);
      rmSync(join(rrds, "my cluster"), { recursive: true });
      const again = open(address);
      await again.append([createBatch(0, 1)]);
      rmSync(join(rrds, "my cluster"), { recursive: true });
      mkdirSync(join(rrds, "my cluster"));
      const files = createDaemonFiles(address);
      files.add(join(rrds, "gone away.rrd"), { stepS: 15, archives: [], dataSources: [] }, [START_S], []);
      await files.send();
      files.close();
      expect(files.counters).toMatchObject({ daemonRejectedTotal: 1, daemonLinesTotal: 1 });
      expect(files.errors[0]).toMatch(/rejected updates to .*gone\\ away\.rrd: No such file/);
    });
  });
});

describe("a missing or invalid daemon", () => {
  let server: Server | undefined;
  afterEach(() => server?.close());

  test("appends fail with a retryable error, and reads fall back to the file", async () => {
    const socket = join(folder, "socket");
    const archive = open(socket);
    await expect(archive.append([createBatch(0, 1, 2)])).rejects.toThrow(/rrdcached .*socket: .*ENOENT/);
    expect(await readValues(archive)).toEqual([]);
    expect(archive.health().message).toContain("files are being read without a flush");
    const received: string[] = [];
    server = createServer((peer) => {
      peer.on("data", (data) => {
        received.push(String(data));
        peer.write(String(data).startsWith("BATCH") ? "0 Go ahead.\n0 errors\n" : "0 Nothing to flush.\n");
      });
    });
    await new Promise<void>((resolve) => server?.listen(socket, resolve));
    await archive.append([createBatch(0, 1, 2)]);
    const path = join(rrds, "my\\ cluster/n\\ 1/load\\ one.rrd");
    expect(received).toEqual([`BATCH\nUPDATE ${path} ${START_S}:1 ${START_S + 15}:2\n.\n`]);
    expect(await readValues(archive)).toEqual([]);
    expect(archive.health().message).toBe("");
  });

  test("an append fails when nothing is listening on the port", async () => {
    const address = `127.0.0.1:${await findFreePort()}`;
    const archive = open(address);
    await expect(archive.append([createBatch(0, 1, 2)])).rejects.toThrow(`rrdcached ${address}: `);
    expect(await readValues(archive)).toEqual([]);
  });

  test.each<[string, string]>([
    ["not a number", "hello\n"],
    ["too long", "x".repeat(5 * 2 ** 20)],
    ["an error", "-1 Command not allowed.\n-1 Unknown command: UPDATE\n"],
  ])("rejects an invalid response: %s", async (_, text) => {
    const socket = join(folder, "socket");
    server = createServer((peer) => {
      peer.on("error", () => {});
      peer.once("data", () => peer.write(text));
    });
    await new Promise<void>((resolve) => server?.listen(socket, resolve));
    await expect(open(socket).append([createBatch(0, 1)])).rejects.toThrow("rrdcached");
  });
});

test.each<[string, ReturnType<typeof parseDaemonAddress>]>([
  ["/run/rrdcached.sock", { path: "/run/rrdcached.sock" }],
  ["unix:/run/r.sock", { path: "/run/r.sock" }],
  ["localhost", { host: "localhost", port: 42_217 }],
  ["10.0.0.7:99", { host: "10.0.0.7", port: 99 }],
  ["[fd00::1]:99", { host: "fd00::1", port: 99 }],
  ["fd00::1", undefined],
  ["host:0", undefined],
  ["host:70000", undefined],
  ["unix:relative", undefined],
  ["", undefined],
])("parses %j as a daemon address", (text, address) => {
  expect(parseDaemonAddress(text)).toEqual(address);
});

test("keeps lines below 4 kB, and handles unknown values, counters and spaces in names", () => {
  const definition = {
    stepS: 15,
    archives: [],
    dataSources: (["GAUGE", "COUNTER"] as const).map((type) => ({ name: "x", type, heartbeatS: 120, min: 0, max: 0 })),
  };
  const count = 500;
  const times = Array.from({ length: count }, (_, i) => START_S + i);
  const rows = times.flatMap((_, i) => [i === 0 ? Number.NaN : i / 8, i + 0.5]);
  const lines = formatUpdateLines("/a b.rrd", definition, times, rows);
  expect(lines.length).toBeGreaterThan(1);
  expect(
    lines.every((line) => line.length < 4_096 && line.startsWith("UPDATE /a\\ b.rrd ") && line.endsWith("\n")),
  ).toBe(true);
  const updates = lines.flatMap((line) => line.trim().split(" ").slice(3));
  expect([updates.length, updates[0], updates[1]]).toEqual([count, `${START_S}:U:1`, `${START_S + 1}:0.125:2`]);
});
