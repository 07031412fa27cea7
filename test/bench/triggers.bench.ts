/**
 * Measures the cost of evaluating 1,000 triggers on 10,000 hosts. 100 of the triggers use a range, and 2 % of the hosts
 * are silent.
 */

import { test } from "vitest";
import { silentLogger } from "../../core/base/log.js";
import { Alerting } from "../../triggers/alerting.js";
import { triggersSchema } from "../../triggers/config.js";
import { policySchema } from "../../triggers/policy/config.js";
import { createRecordLogJournal } from "../../triggers/state/journal.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { nameHosts } from "../support/named-hosts.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { TestOwnSeries } from "../triggers/support/own-series.js";
import { TestTable } from "../triggers/support/table.js";

const HOSTS = Number(process.env["HOSTS"] ?? 10_000);
const TRIGGERS = Number(process.env["TRIGGERS"] ?? 1_000);
const METRICS = 35;
const WINDOWS = ["5m", "10m", "1h"];
const FRAMES = Number(process.env["FRAMES"] ?? 30);
const POLL_MS = 15_000;

const getMetricName = (i: number) => `m${i % METRICS}`;

function createTriggers(): object[] {
  return Array.from({ length: TRIGGERS }, (_, i) => {
    const window = WINDOWS[i % WINDOWS.length];
    const when =
      i % 10 === 0
        ? `avg_over_time(${getMetricName(i / 10)}[${window}]) > ${900 + i / 100}`
        : i % 10 === 1
          ? `${getMetricName(i)} > ${900 + i / 100} and ${getMetricName(i + 1)} < ${i / 100}`
          : // One condition in twenty holds on some hosts.
            `${getMetricName(i)} > ${i % 20 === 3 ? 790 : 900}`;
    return { name: `t${i}`, when, for: "5m" };
  });
}

test("measures an evaluation of all triggers", { timeout: 0 }, async () => {
  const clock = new VirtualClock();
  const table = new TestTable("khab", HOSTS);
  const own = new TestOwnSeries();
  const alerting = new Alerting({
    config: {
      triggers: triggersSchema.parse(createTriggers()),
      ...policySchema.parse({}),
      receivers: {},
      commands: {},
      resources: {},
    },
    clock,
    logger: silentLogger,
    namedHosts: nameHosts(() => [table, own.table]),
    views: () => [table, own.table],
    openJournal: createRecordLogJournal(new MemoryLogFiles()),
  });
  const isSilent = (host: number) => host % 50 === 7;
  const tookMs: number[] = [];
  for (let frame = 0; frame < FRAMES; frame++) {
    const timeMs = clock.nowMs();
    if (frame === 0) {
      for (let host = 0; host < HOSTS; host++) {
        for (let i = 0; i < METRICS; i++) table.set(`n${host}`, getMetricName(i), 0, timeMs);
      }
    }
    for (const column of table.columns()) {
      if (column.kind !== "number") continue;
      for (let host = 0; host < HOSTS; host++) {
        if (frame > 3 && isSilent(host)) continue;
        column.values[host] = (host * 7 + column.column * 13 + frame) % 800;
        column.timesMs[host] = timeMs;
        table.reportedMs[host] = timeMs;
      }
    }
    own.update([table], timeMs);
    if (frame === 0) await alerting.start();
    const before = process.cpuUsage();
    alerting.engine.evaluate(["khab"]);
    const { user, system } = process.cpuUsage(before);
    tookMs.push((user + system) / 1_000);
    await clock.advance(POLL_MS);
  }
  await alerting.stop();
  const warmMs = tookMs.slice(FRAMES / 2).sort((a, b) => a - b);
  const formatMs = (ms: number | undefined) => `${(ms ?? 0).toFixed(1)} ms`;
  const { rss } = process.memoryUsage();
  process.stdout.write(
    `${HOSTS} hosts x ${TRIGGERS} triggers: CPU per evaluation: median ${formatMs(warmMs[warmMs.length >> 1])}, ` +
      `slowest ${formatMs(warmMs.at(-1))}, first ${formatMs(tookMs[0])}; budget 50 ms; RSS ${(rss / 2 ** 20).toFixed(0)} MB\n`,
  );
});
