import { describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import type { Since } from "../../../core/wire/query-port/request.js";
import { type CollectorClient, CollectorUnreachable, MalformedAnswer } from "../../../viewer/client/client.js";
import { CurrentState } from "../../../viewer/client/current-state.js";
import {
  ALERTS_EVERY_MS,
  backoffMs,
  CHANGES_PAUSE_MS,
  CHANGES_WAIT_MS,
  EMPTY_WAIT_MS,
  Puller,
  type PullerParts,
} from "../../../viewer/client/puller.js";
import { makeAlert } from "../../support/alerts.js";
import { EmulatedCollector, hostNames } from "../../support/emulated-collector.js";
import { madeSummaries } from "../../support/fake-summaries.js";
import { VirtualClock } from "../../support/virtual-clock.js";

interface Rig {
  readonly clock: VirtualClock;
  readonly collector: EmulatedCollector;
  readonly current: CurrentState;
  readonly puller: Puller;
  readonly asked: { changes: (Since | undefined)[]; alerts: number; status: number };
}

function makeRig(override: (collector: EmulatedCollector) => Partial<CollectorClient> = () => ({})): Rig {
  const clock = new VirtualClock();
  const collector = new EmulatedCollector(clock, [{ name: "khab", hosts: hostNames(2) }]);
  const current = new CurrentState(clock, "127.0.0.1:8662");
  const asked: Rig["asked"] = { changes: [], alerts: 0, status: 0 };
  const own = override(collector);
  const client: PullerParts["client"] = {
    changes: (since, waitMs, signal) => {
      asked.changes.push(since);
      return (own.changes ?? collector.changes.bind(collector))(since, waitMs, signal);
    },
    alerts: (events, before, signal) => {
      asked.alerts++;
      return (own.alerts ?? collector.alerts.bind(collector))(events, before, signal);
    },
    triggers: () => collector.triggers(),
    status: (signal) => {
      asked.status++;
      return (own.status ?? collector.status.bind(collector))(signal);
    },
  };
  return { clock, collector, current, puller: new Puller({ client, current, clock, logger: silentLogger }), asked };
}

describe("while the collector answers", () => {
  test("the first request is for everything, the next for changes", async () => {
    const { clock, collector, current, puller, asked } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    expect(current.link.connected).toBe(true);
    expect(asked.changes).toEqual([undefined, { instance: "emul1", frame: 1 }]);
    collector.frame();
    await clock.advance(CHANGES_PAUSE_MS);
    expect(asked.changes.at(-1)).toEqual({ instance: "emul1", frame: 2 });
    expect(current.store.version).toBe("emul1-2");
    await puller.stop();
  });

  test("without new frames it still gets the time, so that silent hosts are noticed", async () => {
    const { clock, current, puller } = makeRig();
    await puller.start();
    const changes: number[] = [];
    current.listen({ changed: () => changes.push(current.store.nowMs) });
    await clock.advance(2 * (CHANGES_WAIT_MS + CHANGES_PAUSE_MS) + 1_000);
    expect(changes.length).toBeGreaterThanOrEqual(2);
    await puller.stop();
  });

  test("a restarted collector sends everything again", async () => {
    const { clock, collector, current, puller } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const layout = current.store.clusters.get("khab")?.layout ?? 0;
    collector.restart();
    await clock.advance(2 * CHANGES_PAUSE_MS);
    expect(current.store.version).toBe("emul1x-1");
    expect(current.store.clusters.get("khab")?.layout).toBeGreaterThan(layout);
    await puller.stop();
  });

  test("a firing alert is read at once, not with the next regular request", async () => {
    const { clock, collector, current, puller, asked } = makeRig();
    await puller.start();
    await clock.advance(1_500);
    const before = asked.alerts;
    collector.alertList = [makeAlert()];
    collector.frame();
    await clock.advance(0);
    expect(asked.alerts).toBe(before + 1);
    expect(current.alerts.counts.firing).toBe(1);
    expect(ALERTS_EVERY_MS).toBeGreaterThan(1_500);
    await puller.stop();
  });

  test("after a change by people the alerts are read again, even if an older answer is on its way", async () => {
    const { clock, puller, asked } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const before = asked.alerts;
    puller.readAlerts();
    await clock.advance(0);
    expect(asked.alerts).toBe(before + 1);
    await clock.advance(ALERTS_EVERY_MS);
    expect(asked.alerts).toBe(before + 2);
    puller.readAlerts();
    puller.readAlerts();
    await clock.advance(0);
    expect(asked.alerts).toBeGreaterThan(before + 2);
    await puller.stop();
  });

  test("one that starts with the viewer is asked until it answers, and no failures are counted", async () => {
    let questions = 0;
    const { clock, current, puller } = makeRig((own) => ({
      changes: async (since, waitMs, signal) => {
        if (++questions < 10) throw new Error("connection refused");
        return own.changes(since, waitMs, signal);
      },
    }));
    await puller.start();
    await clock.advance(1_000);
    expect(current.store.since).toBeDefined();
    expect(current.counters.failures).toBe(0);
    await puller.stop();
  });

  test("waits are short while there is nothing to show, because summaries do not end them", async () => {
    const waits: number[] = [];
    const { clock, collector, puller } = makeRig((own) => ({
      changes: async (since, waitMs, signal) => {
        waits.push(waitMs);
        return { ...(await own.changes(since, waitMs, signal)), clusters: [] };
      },
    }));
    await puller.start();
    await clock.advance(2 * (EMPTY_WAIT_MS + CHANGES_PAUSE_MS));
    collector.summaries = [madeSummaries("grid", "far")];
    await clock.advance(2 * (EMPTY_WAIT_MS + CHANGES_PAUSE_MS));
    expect([...waits.slice(0, 3), waits.at(-1)]).toEqual([0, EMPTY_WAIT_MS, EMPTY_WAIT_MS, CHANGES_WAIT_MS]);
    await puller.stop();
  });

  test("stop leaves no timers or requests behind", async () => {
    const { clock, puller, asked } = makeRig();
    await puller.start();
    await clock.advance(5_000);
    await puller.stop();
    await puller.stop();
    const { length } = asked.changes;
    expect(clock.pendingTimers).toBe(0);
    await clock.advance(60_000);
    expect(asked.changes.length).toBe(length);
  });
});

describe("while it does not", () => {
  test("the viewer reports it, keeps its data, and reconnects automatically", async () => {
    const { clock, collector, current, puller } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const links: boolean[] = [];
    current.listen({ linkChanged: () => links.push(current.link.connected) });
    collector.broken = "connect ECONNREFUSED";
    collector.release();
    await clock.advance(60_000);
    expect(current.link).toMatchObject({ connected: false, error: "connect ECONNREFUSED" });
    expect(current.store.clusters.get("khab")?.findRow("node001")).toBe(0);
    collector.broken = "";
    await clock.advance(backoffMs(99));
    expect(current.link).toMatchObject({ connected: true, error: "" });
    expect(links).toEqual([false, true]);
    await puller.stop();
  });

  test("hosts do not go down just because time passes", async () => {
    const { clock, collector, current, puller } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const evaluatedAtMs = current.evaluatedAtMs();
    collector.broken = "gone";
    collector.release();
    await clock.advance(3_600_000);
    expect(current.evaluatedAtMs()).toBeLessThanOrEqual(evaluatedAtMs + 1_000);
    expect(current.nowMs()).toBeGreaterThan(evaluatedAtMs + 3_000_000);
    await puller.stop();
  });

  test("it retries less and less often, up to a limit", () => {
    expect([1, 2, 3, 4, 5, 6, 50].map(backoffMs)).toEqual([500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
  });

  test("a malformed answer is counted, and everything is requested again", async () => {
    let broken = false;
    const { clock, collector, current, puller, asked } = makeRig((collector) => ({
      changes: (since, waitMs, signal) =>
        broken ? Promise.reject(new MalformedAnswer("cut")) : collector.changes(since, waitMs, signal),
    }));
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    broken = true;
    collector.frame();
    await clock.advance(CHANGES_PAUSE_MS);
    broken = false;
    await clock.advance(backoffMs(1));
    expect(current.counters.malformed).toBe(1);
    expect(asked.changes.at(-1)).toBeUndefined();
    expect(current.link.connected).toBe(true);
    await puller.stop();
  });

  test("failed requests for alerts and status are counted, but do not mean that it is unreachable", async () => {
    const { clock, current, puller } = makeRig(() => ({
      alerts: () => Promise.reject(new CollectorUnreachable("no")),
      status: () => Promise.reject(new MalformedAnswer("no")),
    }));
    await puller.start();
    await clock.advance(1_000);
    expect(current.link.connected).toBe(true);
    expect(current.counters).toMatchObject({ failures: 1, malformed: 1 });
    await puller.stop();
  });
});
