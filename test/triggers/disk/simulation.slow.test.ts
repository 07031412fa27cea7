/**
 * Checks the warnings from infra-disk-filling against simulated disks, which differ from run to run. Set
 * GRATE_SEED=<number> to reproduce a run.
 */

import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { computeDiskFullRange, DISK_FULL, DISK_USED } from "../../../core/model/alerts/disk-full.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { Alerting } from "../../../triggers/alerting.js";
import { type TriggersConfig, triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { createRecordLogJournal } from "../../../triggers/state/journal.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";
import { nameHosts } from "../../support/named-hosts.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { TestOwnSeries } from "../support/own-series.js";
import { TestTable } from "../support/table.js";
import {
  DISKS,
  type DiskKind,
  HISTORY_MINUTES,
  makeDisk,
  OBSERVED_MINUTES,
  type SimulatedDisk,
} from "./simulated-disks.js";

const SEED = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
const DISKS_PER_KIND = 20;

/** The interval at which gmond reports the usage of the fullest disk. */
const REPORT_INTERVAL_MINUTES = 3;

const CONFIG: TriggersConfig = {
  ...policySchema.parse({}),
  receivers: {},
  commands: {},
  resources: {},
  groups: [],
  triggers: triggersSchema.parse([{ name: "infra-disk-filling", on: { host: "*" } }]),
};

interface Estimate {
  readonly kind: DiskKind;
  readonly minute: number;
  readonly estimatedMinutes: number;
  /** The actual time until the disk is full; Infinity if it never fills up. */
  readonly realMinutes: number;
}

/**
 * Runs the trigger against the disks. Returns the estimates made when each alert started firing, and the estimates made
 * every half hour.
 */
async function collectEstimates(
  disks: ReadonlyMap<string, SimulatedDisk>,
): Promise<Record<"warnings" | "shown", Estimate[]>> {
  let minute = HISTORY_MINUTES;
  const nowMs = () => minute * MINUTE_MS;
  const table = new TestTable("khab", disks.size);
  const own = new TestOwnSeries();
  const history = [...disks].map(([host, { usedPercent }]) => {
    const values = Array.from({ length: HISTORY_MINUTES / REPORT_INTERVAL_MINUTES }, (_, i) =>
      usedPercent(i * REPORT_INTERVAL_MINUTES),
    );
    return createFakeSeries(DISK_USED, { cluster: "khab", host }, values, REPORT_INTERVAL_MINUTES * MINUTE_MS);
  });
  const alerting = new Alerting({
    config: CONFIG,
    clock: { nowMs, monotonicMs: nowMs, setTimer: () => ({ cancel() {} }) },
    logger: silentLogger,
    namedHosts: nameHosts(() => [table, own.table]),
    views: () => [table, own.table],
    history: createMemoryQueryData(history),
    openJournal: createRecordLogJournal(new MemoryLogFiles()),
    receivers: new Map(),
  });
  own.others = () => alerting.recordedSamples();
  const send = () => {
    for (const [host, disk] of disks) table.set(host, DISK_USED, disk.usedPercent(minute), nowMs(), { tmaxS: 180 });
  };
  send();
  await alerting.start();
  // Yield so that the history can be read.
  await yieldToEventLoop();
  const found = { warnings: [] as Estimate[], shown: [] as Estimate[] };
  let before = new Set<string>();
  for (; minute < OBSERVED_MINUTES; minute += REPORT_INTERVAL_MINUTES) {
    send();
    own.update([table], nowMs());
    alerting.engine.evaluate(["khab"]);
    const seconds = new Map(
      [...alerting.recordedSamples()].flatMap(({ metric, labels, value }) =>
        metric === DISK_FULL && !Number.isNaN(value) ? [[labels["host"] ?? "", Number(value)]] : [],
      ),
    );
    const estimate = (host: string): Estimate => {
      const { kind, fullAfter } = disks.get(host) as SimulatedDisk;
      const estimatedMinutes = (seconds.get(host) ?? Number.NaN) / 60;
      return { kind, minute, estimatedMinutes, realMinutes: fullAfter(minute) };
    };
    if (minute % 30 === 0) found.shown.push(...[...seconds.keys()].map(estimate));
    const firing = alerting.alerts().filter(({ state }) => state === "firing");
    const hosts = new Set(firing.map(({ labels }) => labels["host"] ?? ""));
    found.warnings.push(...[...hosts].filter((host) => !before.has(host)).map(estimate));
    before = hosts;
  }
  await alerting.stop();
  return found;
}

test(`the estimated time until full is within a factor of two for 80% of warnings (GRATE_SEED=${SEED})`, async () => {
  const random = new SeededRandom(SEED);
  const kinds = Object.keys(DISKS) as DiskKind[];
  const simulated = kinds.flatMap((kind) => Array.from({ length: DISKS_PER_KIND }, () => makeDisk(kind, random)));
  const disks = new Map(simulated.map((disk, i) => [`n${i}`, disk]));
  const { warnings, shown } = await collectEstimates(disks);
  const inaccurateWarnings = warnings.filter(
    ({ estimatedMinutes, realMinutes }) =>
      !(realMinutes >= estimatedMinutes / 2 && realMinutes <= 2 * estimatedMinutes),
  );
  expect(inaccurateWarnings.length, JSON.stringify(inaccurateWarnings)).toBeLessThanOrEqual(0.2 * warnings.length);
  const isInRange = ({ estimatedMinutes, realMinutes }: Estimate) => {
    const { from, to, unit } = computeDiskFullRange(estimatedMinutes * 60);
    const real = unit === "h" ? realMinutes / 60 : realMinutes;
    return real >= from && real <= to;
  };
  expect(shown.filter(isInRange).length).toBeGreaterThan(0.7 * shown.length);
  // A trigger that never warns would also pass the check above, so require a warning for most disks that fill up
  // steadily.
  const steady = simulated.filter(
    ({ kind, fullAfter }) => kind === "fills up" && fullAfter(HISTORY_MINUTES) < OBSERVED_MINUTES - HISTORY_MINUTES,
  );
  expect(warnings.filter(({ kind }) => kind === "fills up").length).toBeGreaterThan(0.7 * steady.length);
});
