import { describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import type { ReaderPosition } from "../../../core/wire/query-port/request.js";
import { type CollectorClient, CollectorUnreachable, MalformedResponse } from "../../../viewer/client/client.js";
import { CurrentState } from "../../../viewer/client/current-state.js";
import {
  ALERTS_INTERVAL_MS,
  CHANGES_PAUSE_MS,
  CHANGES_WAIT_MS,
  computeBackoffMs,
  EMPTY_WAIT_MS,
  Puller,
  type PullerParts,
} from "../../../viewer/client/puller.js";
import { makeAlert } from "../../support/alerts.js";
import { EmulatedCollector, generateHostNames } from "../../support/emulated-collector.js";
import { createFakeSummaries } from "../../support/fake-summaries.js";
import { VirtualClock } from "../../support/virtual-clock.js";

interface Fixture {
  readonly clock: VirtualClock;
  readonly collector: EmulatedCollector;
  readonly current: CurrentState;
  readonly puller: Puller;
  readonly requests: { changes: (ReaderPosition | undefined)[]; alerts: number; status: number };
}

function makeRig(override: (collector: EmulatedCollector) => Partial<CollectorClient> = () => ({})): Fixture {
  const clock = new VirtualClock();
  const collector = new EmulatedCollector(clock, [{ name: "khab", hosts: generateHostNames(2) }]);
  const current = new CurrentState(clock, "127.0.0.1:8662");
  const requests: Fixture["requests"] = { changes: [], alerts: 0, status: 0 };
  const overrides = override(collector);
  const client: PullerParts["client"] = {
    changes: (since, waitMs, signal) => {
      requests.changes.push(since);
      return (overrides.changes ?? collector.changes.bind(collector))(since, waitMs, signal);
    },
    alerts: (events, before, signal) => {
      requests.alerts++;
      return (overrides.alerts ?? collector.alerts.bind(collector))(events, before, signal);
    },
    triggers: () => collector.triggers(),
    status: (signal) => {
      requests.status++;
      return (overrides.status ?? collector.status.bind(collector))(signal);
    },
  };
  return { clock, collector, current, puller: new Puller({ client, current, clock, logger: silentLogger }), requests };
}

describe("while the collector is responding", () => {
  test("requests the full state first, then only changes", async () => {
    const { clock, collector, current, puller, requests } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    expect(current.link.connected).toBe(true);
    expect(requests.changes).toEqual([undefined, { instance: "emul1", frame: 1 }]);
    collector.frame();
    await clock.advance(CHANGES_PAUSE_MS);
    expect(requests.changes.at(-1)).toEqual({ instance: "emul1", frame: 2 });
    expect(current.store.version).toBe("emul1-2");
    await puller.stop();
  });

  test("keeps receiving the collector's time when there are no new frames, so that silent hosts are detected", async () => {
    const { clock, current, puller } = makeRig();
    await puller.start();
    const changes: number[] = [];
    current.listen({ changed: () => changes.push(current.store.nowMs) });
    await clock.advance(2 * (CHANGES_WAIT_MS + CHANGES_PAUSE_MS) + 1_000);
    expect(changes.length).toBeGreaterThanOrEqual(2);
    await puller.stop();
  });

  test("refetches the full state from a restarted collector", async () => {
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

  test("fetches a firing alert immediately, without waiting for the next regular request", async () => {
    const { clock, collector, current, puller, requests } = makeRig();
    await puller.start();
    await clock.advance(1_500);
    const before = requests.alerts;
    collector.alertList = [makeAlert()];
    collector.frame();
    await clock.advance(0);
    expect(requests.alerts).toBe(before + 1);
    expect(current.alerts.counts.firing).toBe(1);
    expect(ALERTS_INTERVAL_MS).toBeGreaterThan(1_500);
    await puller.stop();
  });

  test("fetches the alerts again after a user's change, even if an older response is in flight", async () => {
    const { clock, puller, requests } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const before = requests.alerts;
    puller.readAlerts();
    await clock.advance(0);
    expect(requests.alerts).toBe(before + 1);
    await clock.advance(ALERTS_INTERVAL_MS);
    expect(requests.alerts).toBe(before + 2);
    puller.readAlerts();
    puller.readAlerts();
    await clock.advance(0);
    expect(requests.alerts).toBeGreaterThan(before + 2);
    await puller.stop();
  });

  test("keeps polling a collector that is starting up along with the viewer, without counting failures", async () => {
    let requestCount = 0;
    const { clock, current, puller } = makeRig((overrides) => ({
      changes: async (since, waitMs, signal) => {
        if (++requestCount < 10) throw new Error("connection refused");
        return overrides.changes(since, waitMs, signal);
      },
    }));
    await puller.start();
    await clock.advance(1_000);
    expect(current.store.since).toBeDefined();
    expect(current.counters.failures).toBe(0);
    await puller.stop();
  });

  test("uses short long-poll timeouts while there is no data, because summaries do not interrupt a long poll", async () => {
    const waits: number[] = [];
    const { clock, collector, puller } = makeRig((overrides) => ({
      changes: async (since, waitMs, signal) => {
        waits.push(waitMs);
        return { ...(await overrides.changes(since, waitMs, signal)), clusters: [] };
      },
    }));
    await puller.start();
    await clock.advance(2 * (EMPTY_WAIT_MS + CHANGES_PAUSE_MS));
    collector.summaries = [createFakeSummaries("grid", "far")];
    await clock.advance(2 * (EMPTY_WAIT_MS + CHANGES_PAUSE_MS));
    expect([...waits.slice(0, 3), waits.at(-1)]).toEqual([0, EMPTY_WAIT_MS, EMPTY_WAIT_MS, CHANGES_WAIT_MS]);
    await puller.stop();
  });

  test("leaves no timers or requests behind when stopped", async () => {
    const { clock, puller, requests } = makeRig();
    await puller.start();
    await clock.advance(5_000);
    await puller.stop();
    await puller.stop();
    const { length } = requests.changes;
    expect(clock.pendingTimers).toBe(0);
    await clock.advance(60_000);
    expect(requests.changes.length).toBe(length);
  });
});

describe("while the collector is not responding", () => {
  test("the viewer reports the outage, keeps its data, and reconnects automatically", async () => {
    const { clock, collector, current, puller } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const links: boolean[] = [];
    current.listen({ linkChanged: () => links.push(current.link.connected) });
    collector.failureMessage = "connect ECONNREFUSED";
    collector.release();
    await clock.advance(60_000);
    expect(current.link).toMatchObject({ connected: false, error: "connect ECONNREFUSED" });
    expect(current.store.clusters.get("khab")?.findRow("node001")).toBe(0);
    collector.failureMessage = "";
    await clock.advance(computeBackoffMs(99));
    expect(current.link).toMatchObject({ connected: true, error: "" });
    expect(links).toEqual([false, true]);
    await puller.stop();
  });

  test("hosts are not marked down based on elapsed time alone", async () => {
    const { clock, collector, current, puller } = makeRig();
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    const evaluatedAtMs = current.evaluatedAtMs();
    collector.failureMessage = "gone";
    collector.release();
    await clock.advance(3_600_000);
    expect(current.evaluatedAtMs()).toBeLessThanOrEqual(evaluatedAtMs + 1_000);
    expect(current.nowMs()).toBeGreaterThan(evaluatedAtMs + 3_000_000);
    await puller.stop();
  });

  test("backs off between retries, up to a limit", () => {
    expect([1, 2, 3, 4, 5, 6, 50].map(computeBackoffMs)).toEqual([500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
  });

  test("counts a malformed response and requests the full state again", async () => {
    let broken = false;
    const { clock, collector, current, puller, requests } = makeRig((collector) => ({
      changes: (since, waitMs, signal) =>
        broken ? Promise.reject(new MalformedResponse("cut")) : collector.changes(since, waitMs, signal),
    }));
    await puller.start();
    await clock.advance(CHANGES_PAUSE_MS);
    broken = true;
    collector.frame();
    await clock.advance(CHANGES_PAUSE_MS);
    broken = false;
    await clock.advance(computeBackoffMs(1));
    expect(current.counters.malformed).toBe(1);
    expect(requests.changes.at(-1)).toBeUndefined();
    expect(current.link.connected).toBe(true);
    await puller.stop();
  });

  test("counts failed alert and status requests, but does not treat the collector as unreachable", async () => {
    const { clock, current, puller } = makeRig(() => ({
      alerts: () => Promise.reject(new CollectorUnreachable("no")),
      status: () => Promise.reject(new MalformedResponse("no")),
    }));
    await puller.start();
    await clock.advance(1_000);
    expect(current.link.connected).toBe(true);
    expect(current.counters).toMatchObject({ failures: 1, malformed: 1 });
    await puller.stop();
  });
});
