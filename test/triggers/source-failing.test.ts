/** From a failed poll to the notification. With a single source, there are no frames in the meantime. */
import { expect, test } from "vitest";
import { sourceSamples } from "../../app/collector/health/own-samples.js";
import { OwnSeries } from "../../collector/ingest/own-series.js";
import { GrateError } from "../../core/base/errors.js";
import { silentLogger } from "../../core/base/log.js";
import { sourcesSchema } from "../../sensors/config.js";
import type { Fetch } from "../../sensors/connections/tcp.js";
import { GangliaXmlPoller } from "../../sensors/ganglia/xml-poller.js";
import { Alerting } from "../../triggers/alerting.js";
import { triggersInForce } from "../../triggers/config.js";
import { policySchema } from "../../triggers/policy/config.js";
import { recordLogJournal } from "../../triggers/state/journal.js";
import { makeCollector } from "../collector/support.js";
import { gmondDocument } from "../sensors/support/ganglia-xml.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { AT_ONCE, TestReceiver } from "./support/harness.js";

const S = 1_000;

test("a failing source is reported after 5 minutes, and its recovery 5 s after the first successful poll", async () => {
  const clock = new VirtualClock();
  const collector = makeCollector({ clock });
  const ops = new TestReceiver();
  const notifiedMs: number[] = [];
  ops.answer = (_notification, recipients) => {
    notifiedMs.push(clock.monotonicMs());
    return { delivered: recipients, rejected: [], deferred: [] };
  };
  const alerting = new Alerting({
    config: {
      ...policySchema.parse({ notifications: AT_ONCE }),
      receivers: {},
      commands: {},
      resources: {},
      triggers: triggersInForce({ triggers: [] }),
    },
    clock,
    logger: silentLogger,
    views: () => collector.allViews(),
    openJournal: recordLogJournal(new MemoryLogFiles()),
    receivers: new Map([["ops", ops]]),
  });
  const own = new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    answerOf: (view) => collector.answerOf(view),
    others: () => sourceSamples([poller.health()]),
    end: (names) => collector.endOwn(names),
    onTimer: () => alerting.engine.evaluateSoon(),
    clock,
  });
  let isDown = false;
  /** Times of the first failed poll, and of the first successful one after it. */
  const turnsMs: number[] = [];
  const fetch: Fetch = async () => {
    if (isDown !== (turnsMs.length === 1)) turnsMs.push(clock.monotonicMs());
    if (isDown) throw new GrateError("Cannot connect: connection refused");
    const bytes = Buffer.from(gmondDocument("khab", Math.floor(clock.nowMs() / S), [{ name: "n1" }]));
    return { bytes, receivedBytes: bytes.length, receivedMs: clock.nowMs() };
  };
  const [config] = sourcesSchema.parse([{ name: "khab", type: "ganglia-xml", address: "a:8649" }]);
  if (config?.type !== "ganglia-xml") throw new Error("no source");
  const deps = { sink: collector, clock, logger: silentLogger, onStateChange: () => own.updateSoon() };
  const poller = new GangliaXmlPoller(config, deps, fetch);
  collector.onFrame((view) => {
    own.updateIfDue();
    alerting.engine.frame(view.index.name);
  });
  for (const part of [collector, own, alerting, poller]) await part.start();
  // Not a multiple of any waiting time.
  await clock.advance(67 * S);
  isDown = true;
  await clock.advance(400 * S);
  expect(ops.notified).toEqual(["firing source-failing source khab"]);
  isDown = false;
  await clock.advance(30 * S);
  expect(ops.notified).toEqual(["firing source-failing source khab", "ended source-failing source khab"]);
  const lateMs = notifiedMs.map((timeMs, i) => timeMs - (turnsMs[i] as number));
  expect(lateMs).toEqual([300 * S, 5 * S]);
});
