/**
 * Checks that Grate does not affect a running Ganglia installation.
 *
 * The first test runs for MINUTES (default 10) without Grate and for the same time with it. There are three gmonds on
 * multicast, a collector on its own machine, and another next to a gmond that receives unicast packets on the channel's
 * port. Each host's kernel counts lost datagrams and everything that our own machine has sent.
 *
 * In the second test, a bare reader, gmetad and Grate each poll a gmond POLLS times (default 12) while it keeps
 * receiving packets. The gmond has BIG hosts (default 400, or 4.9 MB). This shows how long the gmond holds its lock for
 * each client, and how many packets it drops in the meantime. The times are printed, not asserted.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmond, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { diffCounters, type NetCounters, readNetCounters } from "../support/rig/net-counters.js";
import { type RunningProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";
import { SEED, startEmulator } from "./emulator/start.js";
import { computeMedianMs, readVisits, startTracedGmond, writeListeningGmondConfig } from "./harmless/lock-time.js";

const MINUTES = Number(process.env["MINUTES"] ?? 10);
const POLLS = Number(process.env["POLLS"] ?? 12);
const LARGE_HOST_COUNT = Number(process.env["BIG"] ?? 400);
const MULTICAST_HOSTS = ["10.77.0.11", "10.77.0.12", "10.77.0.13"];
const UNICAST_HOSTS = 20;
/**
 * Host indexes in the rig. Three hosts run multicast gmonds, one runs a unicast gmond, and one runs only our collector.
 */
const UNICAST_INDEX = 3;
const COLLECTOR_INDEX = 4;
const IGMP_MAX = 4;

const POLLING = `
sources:
  - { name: poll, type: ganglia-xml, address: ["10.77.0.11:8649"], every: 15s }
`;

const CONFIG = `${POLLING}
  - { name: channel, type: ganglia-udp, cluster: rig, listen: "239.2.11.71:8649", interface: eth0, metadata-from: "10.77.0.11:8649" }
`;

test(`leaves Ganglia unaffected: ${MINUTES} minutes without Grate and ${MINUTES} with it`, {
  timeout: (2 * MINUTES + 5) * 60_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const rig = makeRig(5);
  const running: RunningProcess[] = [];
  try {
    const config = writeGmondConfig(folder, "rig");
    running.push(...(await startGmondGroup(rig, rig.hosts.slice(0, 3), config)));
    running.push(startGmond(getNamespace(rig, UNICAST_INDEX), writeListeningGmondConfig(folder, "unicast")));
    await eventually("three hosts in every gmond", async () => {
      for (const address of MULTICAST_HOSTS) expect(await fetchHostNames(rig, address)).toEqual(MULTICAST_HOSTS);
    });
    const packets = { address: "10.77.0.14", port: 8649, perSecond: 500 };
    const settings = { hosts: UNICAST_HOSTS, address: "127.0.0.1", ports: [], packets };
    running.push(await startEmulator(settings, { namespace: rig.bridge }));
    await eventually("all hosts in the unicast gmond", async () =>
      expect((await fetchHostNames(rig, "10.77.0.14")).length).toBe(UNICAST_HOSTS),
    );
    const withoutGrate = await runPhase(rig, "without Grate", async () => {});
    const withGrate = await runPhase(rig, "with Grate", async () => {
      const fullConfig = writeConfig(folder, CONFIG);
      // That host only polls. Grate refuses to join the channel there, because the gmond listening on all addresses
      // would then receive the multicast packets too.
      const pollingConfig = writeConfig(folder, POLLING, "polling.yaml");
      const ours = [COLLECTOR_INDEX, UNICAST_INDEX].map((index) => {
        const config = index === COLLECTOR_INDEX ? fullConfig : pollingConfig;
        const args = ["collector", "-c", config, "--state", join(folder, `state${index}`)];
        return startGrate(args, { namespace: getNamespace(rig, index) });
      });
      return async () => {
        for (const index of [COLLECTOR_INDEX, UNICAST_INDEX]) {
          expect(
            parseGangliaHosts(await sendRequestIn(getNamespace(rig, index), "127.0.0.1", 8661)).size,
          ).toBeGreaterThanOrEqual(3);
        }
        for (const process of ours) await process.stop();
      };
    });
    expect(withGrate.lists.slice(0, UNICAST_INDEX)).toEqual(withoutGrate.lists.slice(0, UNICAST_INDEX));
    for (const counters of [...withoutGrate.counters, ...withGrate.counters]) expect(counters.lostUdp).toBe(0);
    const sent = withGrate.counters[COLLECTOR_INDEX] as NetCounters;
    expect(sent.sentUdp).toBe(0);
    expect(sent.sentMulticast).toBeLessThanOrEqual(IGMP_MAX);
    expect(sent.sentIp - sent.sentTcp - sent.sentMulticast).toBe(0);
    expect(withGrate.lists[UNICAST_INDEX], "hosts of a unicast gmond next to Grate").toEqual(
      withoutGrate.lists[UNICAST_INDEX],
    );
  } finally {
    for (const process of running.reverse()) await process.stop();
    rig.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

test(`measures how long a poll holds gmond's lock, with ${LARGE_HOST_COUNT} hosts`, { timeout: 900_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const rig = makeRig(4);
  const running: RunningProcess[] = [];
  try {
    const gmond = getNamespace(rig, 0);
    const trace = join(folder, "trace");
    running.push(startTracedGmond(gmond, writeListeningGmondConfig(folder, "big"), trace));
    const packets = { address: "10.77.0.11", port: 8649, perSecond: 4_000 };
    running.push(
      await startEmulator(
        { hosts: LARGE_HOST_COUNT, address: "127.0.0.1", ports: [], packets },
        { namespace: rig.bridge },
      ),
    );
    let documentBytes = 0;
    await eventually(
      "all hosts with all metrics",
      async () => {
        // Write the output to a file, because only part of a process's stdout is retained.
        const file = join(folder, "big.xml");
        await startProcess("bash", ["-c", `cat < /dev/tcp/10.77.0.11/8649 > ${file}`], { namespace: rig.bridge })
          .exited;
        const document = readFileSync(file, "latin1");
        documentBytes = document.length;
        expect(document.match(/<METRIC /g)?.length).toBe(LARGE_HOST_COUNT * 39);
      },
      5_000,
    );

    const clients: readonly (readonly [
      name: string,
      address: string,
      start: () => Promise<RunningProcess | undefined>,
    ])[] = [
      ["bare reader", "10.77.0.12", () => pollAndDiscard(getNamespace(rig, 1))],
      ["gmetad", "10.77.0.13", async () => startGmetad(folder, getNamespace(rig, 2))],
      ["grate", "10.77.0.14", async () => startCollector(folder, getNamespace(rig, 3))],
    ];
    printLine(
      `\ngmond with ${LARGE_HOST_COUNT} hosts, ${(documentBytes / 1e6).toFixed(1)} MB, 4,000 packets/s, seed ${SEED}`,
    );
    printLine(
      `${"".padEnd(14)}${["polls", "median ms", "min ms", "max ms", "packets lost"].map((heading) => heading.padStart(14)).join("")}`,
    );
    for (const [name, address, start] of clients) {
      const before = await readNetCounters(gmond, "eth0");
      const client = await start();
      const visits = await eventually(`${POLLS} polls by ${name}`, () => {
        const clientVisits = readVisits(trace).filter((visit) => visit.client === address);
        expect(clientVisits.length).toBeGreaterThanOrEqual(POLLS);
        return clientVisits;
      });
      await client?.stop();
      const { lostUdp } = diffCounters(before, await readNetCounters(gmond, "eth0"));
      const lockTimesMs = visits.map(({ heldMs }) => heldMs);
      const cells = [computeMedianMs(visits), Math.min(...lockTimesMs), Math.max(...lockTimesMs)].map((ms) =>
        ms.toFixed(1),
      );
      printLine(
        `${name.padEnd(14)}${[String(visits.length), ...cells, String(lostUdp)].map((cell) => cell.padStart(14)).join("")}`,
      );
    }
  } finally {
    for (const process of running.reverse()) process.child.kill("SIGTERM");
    rig.remove();
    for (const process of running) await process.exited;
    rmSync(folder, { recursive: true, force: true });
  }
});

interface Phase {
  readonly lists: readonly (readonly string[])[];
  readonly counters: readonly NetCounters[];
}

/**
 * Runs one phase and prints its network counters.
 * @param start starts Grate, and returns a function that stops it before the final count
 */
async function runPhase(rig: Rig, name: string, start: () => Promise<(() => Promise<void>) | void>): Promise<Phase> {
  const count = () => Promise.all(rig.hosts.map(({ namespace }) => readNetCounters(namespace, "eth0")));
  const before = await count();
  const stop = await start();
  await new Promise((resolve) => setTimeout(resolve, MINUTES * 60_000));
  const oldest = await fetchOldestAge(rig, "10.77.0.14");
  await stop?.();
  const counters = (await count()).map((after, i) => diffCounters(before[i] as NetCounters, after));
  const lists = await Promise.all([...MULTICAST_HOSTS, "10.77.0.14"].map((address) => fetchHostNames(rig, address)));
  printLine(`\n${MINUTES} min ${name}`);
  const headings = ["UDP in", "UDP lost", "UDP out", "TCP out", "IGMP out", "ICMP out", "other IP", "frames out"];
  printLine(`${"".padEnd(14)}${headings.map((heading) => heading.padStart(12)).join("")}`);
  for (const [i, sent] of counters.entries()) {
    // On hosts that serve documents, the TCP counter counts segments while the IP counter counts batches of segments.
    // The totals therefore match only on the collector's host.
    const rest =
      i === COLLECTOR_INDEX ? sent.sentIp - sent.sentTcp - sent.sentUdp - sent.sentIcmp - sent.sentMulticast : "-";
    const igmp = i === COLLECTOR_INDEX ? sent.sentMulticast : "-";
    const cells = [
      sent.receivedUdp,
      sent.lostUdp,
      sent.sentUdp,
      sent.sentTcp,
      igmp,
      sent.sentIcmp,
      rest,
      sent.sentFrames,
    ];
    const label = i === COLLECTOR_INDEX ? "Grate only" : i === UNICAST_INDEX ? "unicast gmond" : `gmond ${i + 1}`;
    printLine(`${label.padEnd(14)}${cells.map((cell) => String(cell).padStart(12)).join("")}`);
  }
  printLine(`unicast gmond next to Grate: ${lists[UNICAST_INDEX]?.length} hosts, oldest value ${oldest} s`);
  return { lists, counters };
}

/** Returns the age (TN) of the oldest value, in seconds. */
async function fetchOldestAge(rig: Rig, address: string): Promise<number> {
  const hosts = [...parseGangliaHosts(await sendRequestIn(rig.bridge, address, 8649)).values()];
  return Math.max(...hosts.flatMap(({ metrics }) => [...metrics.values()].map(({ TN }) => Number(TN))));
}

async function fetchHostNames(rig: Rig, address: string): Promise<string[]> {
  return [...parseGangliaHosts(await sendRequestIn(rig.bridge, address, 8649)).keys()].sort();
}

function getNamespace(rig: Rig, index: number): string {
  return (rig.hosts[index] as Rig["hosts"][number]).namespace;
}

/** Polls the gmond and discards the response. This is the fastest possible client. */
async function pollAndDiscard(namespace: string): Promise<undefined> {
  for (let poll = 0; poll < POLLS; poll++) {
    await startProcess("bash", ["-c", "cat < /dev/tcp/10.77.0.11/8649 > /dev/null"], { namespace }).exited;
    await new Promise((resolve) => setTimeout(resolve, 1_000));
  }
}

function startGmetad(folder: string, namespace: string): RunningProcess {
  const file = join(folder, "gmetad.conf");
  mkdirSync(join(folder, "rrds"));
  const lines = [
    'data_source "big" 3 10.77.0.11:8649',
    "setuid off",
    `rrd_rootdir "${join(folder, "rrds")}"`,
    "write_rrds off",
  ];
  writeFileSync(file, `${lines.join("\n")}\n`);
  return startProcess(findProgram("gmetad") ?? "gmetad", ["-c", file, "-d", "1"], { namespace });
}

function startCollector(folder: string, namespace: string): RunningProcess {
  const text = 'sources:\n  - { name: big, type: ganglia-xml, address: ["10.77.0.11:8649"], every: 3s }\n';
  const args = ["collector", "-c", writeConfig(folder, text, "big.yaml"), "--state", join(folder, "big-state")];
  return startGrate(args, { namespace });
}

function printLine(text: string): void {
  process.stdout.write(`${text}\n`);
}
