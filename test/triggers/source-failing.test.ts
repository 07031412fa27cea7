/**
 * Tests the path from a failed poll to the notification. There is only one source, so no frames arrive while it is
 * failing.
 */

import { expect, test } from "vitest";
import { createSourceSamples } from "../../app/collector/health/own-samples.js";
import { OwnSeries } from "../../collector/ingest/own-series.js";
import { GrateError } from "../../core/base/errors.js";
import { silentLogger } from "../../core/base/log.js";
import { sourcesSchema } from "../../sensors/config.js";
import type { Fetch } from "../../sensors/connections/tcp.js";
import { GangliaXmlPoller } from "../../sensors/ganglia/xml-poller.js";
import { Alerting } from "../../triggers/alerting.js";
import { listEnabledTriggers } from "../../triggers/config.js";
import { policySchema } from "../../triggers/policy/config.js";
import { createRecordLogJournal } from "../../triggers/state/journal.js";
import { makeCollector } from "../collector/support.js";
import { buildGmondDocument } from "../sensors/support/ganglia-xml.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { nameHosts } from "../support/named-hosts.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { NO_DELAYS, TestReceiver } from "./support/harness.js";

const S = 1_000;

test("a failing source is reported after 5 minutes, and its recovery 5 s after the first successful poll", async () => {
  const clock = new VirtualClock();
  const collector = makeCollector({ clock });
  const ops = new TestReceiver();
  const notifiedMs: number[] = [];
  ops.respond = (_notification, recipients) => {
    notifiedMs.push(clock.monotonicMs());
    return { delivered: recipients, rejected: [], deferred: [] };
  };
  const alerting = new Alerting({
    config: {
      ...policySchema.parse({ notifications: NO_DELAYS }),
      receivers: {},
      commands: {},
      resources: {},
      triggers: listEnabledTriggers({ triggers: [] }),
    },
    clock,
    logger: silentLogger,
    namedHosts: nameHosts(() => collector.allViews()),
    views: () => collector.allViews(),
    openJournal: createRecordLogJournal(new MemoryLogFiles()),
    receivers: new Map([["ops", ops]]),
  });
  const own = new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    getReachability: (view) => collector.getReachability(view),
    others: () => createSourceSamples([poller.health()]),
    end: (names) => collector.endOwnSeries(names),
    onTimer: () => alerting.engine.evaluateSoon(),
    clock,
  });
  let isDown = false;
  /** The times of the first failed poll and of the first successful poll after it. */
  const transitionsMs: number[] = [];
  const fetch: Fetch = async () => {
    if (isDown !== (transitionsMs.length === 1)) transitionsMs.push(clock.monotonicMs());
    if (isDown) throw new GrateError("Cannot connect: connection refused");
    const bytes = Buffer.from(buildGmondDocument("khab", Math.floor(clock.nowMs() / S), [{ name: "n1" }]));
    return { bytes, receivedBytes: bytes.length, receivedMs: clock.nowMs() };
  };
  const [config] = sourcesSchema.parse([{ name: "khab", type: "ganglia-xml", address: "a:8649" }]);
  if (config?.type !== "ganglia-xml") throw new Error("no source");
  const deps = { sink: collector, clock, logger: silentLogger, onStateChange: () => own.updateSoon() };
  const poller = new GangliaXmlPoller(config, deps, fetch);
  collector.onFrame((view) => {
    own.updateIfDue();
    alerting.engine.onFrame(view.index.name);
  });
  for (const part of [collector, own, alerting, poller]) await part.start();
  // This duration is deliberately not a multiple of any delay.
  await clock.advance(67 * S);
  isDown = true;
  await clock.advance(400 * S);
  expect(ops.notified).toEqual(["firing source-failing source khab"]);
  isDown = false;
  await clock.advance(30 * S);
  expect(ops.notified).toEqual(["firing source-failing source khab", "ended source-failing source khab"]);
  const lateMs = notifiedMs.map((timeMs, i) => timeMs - (transitionsMs[i] as number));
  expect(lateMs).toEqual([300 * S, 5 * S]);
});
