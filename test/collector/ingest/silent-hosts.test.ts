/** Tests which silent hosts are probed, when they are probed, and how the results are interpreted. */
import { beforeEach, expect, test } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import type { SourceClaim } from "../../../collector/state/source-clusters.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { getHostState } from "../../../core/model/hosts/liveness.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { getIndex, makeCollector, makeFrame } from "../support.js";

const S = 1_000;

let clock: VirtualClock;
let collector: Collector;
/** Addresses of running hosts. These hosts respond to a probe by refusing the datagram. */
let reachableAddresses: Set<string>;
let probed: string[];

beforeEach(() => {
  clock = new VirtualClock();
  reachableAddresses = new Set();
  probed = [];
});

async function start(claim: Partial<SourceClaim> = { isLive: true }): Promise<void> {
  const probeHost = async (address: string) => {
    probed.push(address);
    return reachableAddresses.has(address);
  };
  collector = makeCollector({ clock, probeHost });
  await collector.start();
  collector.setSources([{ name: "a", reads: "a", clusters: ["c"], ...claim }]);
}

function receiveHeartbeats(addresses: Readonly<Record<string, string>>): void {
  const index = getIndex(collector);
  const timeMs = clock.nowMs();
  for (const [host, ip] of Object.entries(addresses)) {
    index.setHostFacts(index.row(host), { ...createHostFacts(host), ip });
  }
  const seen = Object.keys(addresses).map((host) => [host, timeMs] as const);
  collector.accept(makeFrame(index, { timeMs, source: "a", seen }));
}

/** Returns the states of all hosts, in the order in which they were first seen. */
function getStates(): string[] {
  return collector
    .views()
    .flatMap((view) =>
      Array.from(view.reportedMs.slice(0, view.rowCount), (reportedMs, row) =>
        getHostState({ row, reportedMs, tmaxS: 20 }, collector.getReachability(view), clock.nowMs()),
      ),
    );
}

test("probes a host after two missed heartbeats and marks it silent after four", async () => {
  await start();
  reachableAddresses.add("10.0.0.2");
  receiveHeartbeats({ n1: "10.0.0.1", n2: "10.0.0.2" });
  await clock.advance(39 * S);
  expect(probed).toEqual([]);
  await clock.advance(11 * S);
  expect(probed).toEqual(["10.0.0.1", "10.0.0.2"]);
  expect(getStates()).toEqual(["up", "up"]);
  await clock.advance(30 * S);
  expect(getStates()).toEqual(["down", "unmeasured"]);
  receiveHeartbeats({ n1: "10.0.0.1", n2: "10.0.0.2" });
  expect(getStates()).toEqual(["up", "up"]);
});

test("marks a previously reachable host down only after three consecutive failed probes", async () => {
  await start();
  reachableAddresses.add("10.0.0.1");
  receiveHeartbeats({ n1: "10.0.0.1" });
  await clock.advance(90 * S);
  reachableAddresses.clear();
  const seen: string[] = [];
  for (const _ of [1, 2, 3, 4]) {
    const before = probed.length;
    while (probed.length === before) await clock.advance(S);
    seen.push(...getStates());
    if (seen.length === 1) reachableAddresses.add("10.0.0.1");
    else reachableAddresses.clear();
  }
  expect(seen).toEqual(["unmeasured", "unmeasured", "unmeasured", "unmeasured"]);
  await clock.advance(10 * S);
  expect(getStates()).toEqual(["down"]);
});

test("treats a probe response as inconclusive when several hosts share the address", async () => {
  await start();
  reachableAddresses.add("10.0.0.1");
  receiveHeartbeats({ n1: "10.0.0.1", n2: "::ffff:10.0.0.1" });
  await clock.advance(90 * S);
  expect(new Set(probed)).toEqual(new Set([""]));
  expect(getStates()).toEqual(["down", "down"]);
});

test.each<[string, Partial<SourceClaim>]>([
  ["recorded or emulated hosts", { isLive: true, isSimulated: true }],
  ["hosts whose source is silent", { everyMs: 15 * S }],
])("does not probe %s", async (_what, claim) => {
  await start(claim);
  receiveHeartbeats({ n1: "10.0.0.1" });
  await clock.advance(600 * S);
  expect(probed).toEqual([]);
});

test("probes 10,000 simultaneously silent hosts within a minute, at no more than 200 per second", async () => {
  await start();
  receiveHeartbeats(
    Object.fromEntries(Array.from({ length: 10_000 }, (_, i) => [`n${i}`, `10.0.${i >> 8}.${i & 255}`])),
  );
  await clock.advance(40 * S);
  const counts = [probed.length];
  for (let second = 0; second < 60; second++) {
    await clock.advance(S);
    counts.push(probed.length);
  }
  expect(Math.max(...counts.slice(1).map((count, i) => count - (counts[i] ?? 0)))).toBeLessThanOrEqual(200);
  expect(new Set(probed).size).toBe(10_000);
});

test("backs off probing hosts that stay silent, and stops probing on shutdown", async () => {
  await start();
  receiveHeartbeats({ n1: "10.0.0.1" });
  await clock.advance(86_400 * S);
  expect(probed.length).toBeLessThan(150);
  await collector.stop();
  probed = [];
  await clock.advance(3_600 * S);
  expect(probed).toEqual([]);
});
