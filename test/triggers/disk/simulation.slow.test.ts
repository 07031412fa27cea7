/**
 * Checks the warnings of infra-disk-filling for simulated disks, which differ in each run. GRATE_SEED=<number> repeats a run.
 */

import { setImmediate as others } from "node:timers/promises";
import { expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { DISK_FULL, DISK_USED, diskFullRange } from "../../../core/model/alerts/disk-full.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { Alerting } from "../../../triggers/alerting.js";
import { type TriggersConfig, triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { recordLogJournal } from "../../../triggers/state/journal.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { madeSeries, memoryQueryData } from "../../support/memory-query-data.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { TestOwnSeries } from "../support/own-series.js";
import { TestTable } from "../support/table.js";
import { DISKS, type DiskKind, HISTORY_MINUTES, type MadeDisk, MINUTES, makeDisk } from "./simulated-disks.js";

const SEED = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
const DISKS_OF_EACH_KIND = 20;

/** The interval at which gmond sends the fullest disk. */
const EVERY_MINUTES = 3;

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
  /** Infinity if it never fills up. */
  readonly realMinutes: number;
}

/** @returns estimates from when alerts began to fire, and from every half hour */
async function watch(disks: ReadonlyMap<string, MadeDisk>): Promise<Record<"warnings" | "shown", Estimate[]>> {
  let minute = HISTORY_MINUTES;
  const nowMs = () => minute * MINUTE_MS;
  const table = new TestTable("khab", disks.size);
  const own = new TestOwnSeries();
  const history = [...disks].map(([host, { usedPercent }]) => {
    const values = Array.from({ length: HISTORY_MINUTES / EVERY_MINUTES }, (_, i) => usedPercent(i * EVERY_MINUTES));
    return madeSeries(DISK_USED, { cluster: "khab", host }, values, EVERY_MINUTES * MINUTE_MS);
  });
  const alerting = new Alerting({
    config: CONFIG,
    clock: { nowMs, monotonicMs: nowMs, setTimer: () => ({ cancel() {} }) },
    logger: silentLogger,
    views: () => [table, own.table],
    history: memoryQueryData(history),
    openJournal: recordLogJournal(new MemoryLogFiles()),
    receivers: new Map(),
  });
  own.others = () => alerting.recorded();
  const send = () => {
    for (const [host, disk] of disks) table.set(host, DISK_USED, disk.usedPercent(minute), nowMs(), { tmaxS: 180 });
  };
  send();
  await alerting.start();
  // The history is read.
  await others();
  const found = { warnings: [] as Estimate[], shown: [] as Estimate[] };
  let before = new Set<string>();
  for (; minute < MINUTES; minute += EVERY_MINUTES) {
    send();
    own.look([table], nowMs());
    alerting.engine.evaluate(["khab"]);
    const seconds = new Map(
      [...alerting.recorded()].flatMap(({ metric, labels, value }) =>
        metric === DISK_FULL && !Number.isNaN(value) ? [[labels["host"] ?? "", Number(value)]] : [],
      ),
    );
    const estimate = (host: string): Estimate => {
      const { kind, fullAfter } = disks.get(host) as MadeDisk;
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

test(`eight of ten warnings come true within half to twice the time (GRATE_SEED=${SEED})`, async () => {
  const random = new SeededRandom(SEED);
  const kinds = Object.keys(DISKS) as DiskKind[];
  const made = kinds.flatMap((kind) => Array.from({ length: DISKS_OF_EACH_KIND }, () => makeDisk(kind, random)));
  const disks = new Map(made.map((disk, i) => [`n${i}`, disk]));
  const { warnings, shown } = await watch(disks);
  const wrong = warnings.filter(
    ({ estimatedMinutes, realMinutes }) =>
      !(realMinutes >= estimatedMinutes / 2 && realMinutes <= 2 * estimatedMinutes),
  );
  expect(wrong.length, JSON.stringify(wrong)).toBeLessThanOrEqual(0.2 * warnings.length);
  const isInRange = ({ estimatedMinutes, realMinutes }: Estimate) => {
    const { from, to, unit } = diskFullRange(estimatedMinutes * 60);
    const real = unit === "h" ? realMinutes / 60 : realMinutes;
    return real >= from && real <= to;
  };
  expect(shown.filter(isInRange).length).toBeGreaterThan(0.7 * shown.length);
  // Silence would be right too, so most disks that fill up steadily must cause a warning.
  const steady = made.filter(
    ({ kind, fullAfter }) => kind === "fills up" && fullAfter(HISTORY_MINUTES) < MINUTES - HISTORY_MINUTES,
  );
  expect(warnings.filter(({ kind }) => kind === "fills up").length).toBeGreaterThan(0.7 * steady.length);
});
