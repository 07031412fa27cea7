/** Which silent hosts are asked whether they are running, when, and what follows from their answers. */
import { beforeEach, expect, test } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import type { SourceClaim } from "../../../collector/state/source-clusters.js";
import { newHostFacts } from "../../../core/model/hosts/host.js";
import { hostState } from "../../../core/model/hosts/liveness.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { directoryOf, makeCollector, makeFrame } from "../support.js";

const S = 1_000;

let clock: VirtualClock;
let collector: Collector;
/** Addresses that refuse a datagram. */
let running: Set<string>;
let asked: string[];

beforeEach(() => {
  clock = new VirtualClock();
  running = new Set();
  asked = [];
});

async function start(claim: Partial<SourceClaim> = { isLive: true }): Promise<void> {
  const askHost = async (address: string) => {
    asked.push(address);
    return running.has(address);
  };
  collector = makeCollector({ clock, askHost });
  await collector.start();
  collector.setSources([{ name: "a", reads: "a", clusters: ["c"], ...claim }]);
}

function hear(addresses: Readonly<Record<string, string>>): void {
  const index = directoryOf(collector);
  const timeMs = clock.nowMs();
  for (const [host, ip] of Object.entries(addresses)) {
    index.describeHost(index.row(host), { ...newHostFacts(host), ip });
  }
  const seen = Object.keys(addresses).map((host) => [host, timeMs] as const);
  collector.accept(makeFrame(index, { timeMs, source: "a", seen }));
}

/** @returns the states of all hosts, in the order in which they were first heard */
function states(): string[] {
  return collector
    .views()
    .flatMap((view) =>
      Array.from(view.reportedMs.slice(0, view.rowCount), (reportedMs, row) =>
        hostState({ row, reportedMs, tmaxS: 20 }, collector.answerOf(view), clock.nowMs()),
      ),
    );
}

test("two missed heartbeats are a reason to ask, four make a host silent", async () => {
  await start();
  running.add("10.0.0.2");
  hear({ n1: "10.0.0.1", n2: "10.0.0.2" });
  await clock.advance(39 * S);
  expect(asked).toEqual([]);
  await clock.advance(11 * S);
  expect(asked).toEqual(["10.0.0.1", "10.0.0.2"]);
  expect(states()).toEqual(["up", "up"]);
  await clock.advance(30 * S);
  expect(states()).toEqual(["down", "unmeasured"]);
  hear({ n1: "10.0.0.1", n2: "10.0.0.2" });
  expect(states()).toEqual(["up", "up"]);
});

test("a host that was running is down after three datagrams without an answer, not after one", async () => {
  await start();
  running.add("10.0.0.1");
  hear({ n1: "10.0.0.1" });
  await clock.advance(90 * S);
  running.clear();
  const seen: string[] = [];
  for (const _ of [1, 2, 3, 4]) {
    const before = asked.length;
    while (asked.length === before) await clock.advance(S);
    seen.push(...states());
    if (seen.length === 1) running.add("10.0.0.1");
    else running.clear();
  }
  expect(seen).toEqual(["unmeasured", "unmeasured", "unmeasured", "unmeasured"]);
  await clock.advance(10 * S);
  expect(states()).toEqual(["down"]);
});

test("of an address that several hosts have, nobody knows who answers", async () => {
  await start();
  running.add("10.0.0.1");
  hear({ n1: "10.0.0.1", n2: "::ffff:10.0.0.1" });
  await clock.advance(90 * S);
  expect(new Set(asked)).toEqual(new Set([""]));
  expect(states()).toEqual(["down", "down"]);
});

test.each<[string, Partial<SourceClaim>]>([
  ["recorded or emulated hosts", { isLive: true, isPlayed: true }],
  ["hosts whose source is silent", { everyMs: 15 * S }],
])("%s are not asked", async (_what, claim) => {
  await start(claim);
  hear({ n1: "10.0.0.1" });
  await clock.advance(600 * S);
  expect(asked).toEqual([]);
});

test("10,000 hosts that fall silent together are asked within a minute, at most 200 a second", async () => {
  await start();
  hear(Object.fromEntries(Array.from({ length: 10_000 }, (_, i) => [`n${i}`, `10.0.${i >> 8}.${i & 255}`])));
  await clock.advance(40 * S);
  const counts = [asked.length];
  for (let second = 0; second < 60; second++) {
    await clock.advance(S);
    counts.push(asked.length);
  }
  expect(Math.max(...counts.slice(1).map((count, i) => count - (counts[i] ?? 0)))).toBeLessThanOrEqual(200);
  expect(new Set(asked).size).toBe(10_000);
});

test("hosts that stay away are asked ever less often, and nobody is asked after the stop", async () => {
  await start();
  hear({ n1: "10.0.0.1" });
  await clock.advance(86_400 * S);
  expect(asked.length).toBeLessThan(150);
  await collector.stop();
  asked = [];
  await clock.advance(3_600 * S);
  expect(asked).toEqual([]);
});
