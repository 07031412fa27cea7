/** Estimates for all hosts when their disks will be full, as a series for triggers, pages and `grate explain`. */
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostKey } from "../../core/model/alerts/alert-place.js";
import { DISK_FULL, DISK_USED, diskFullText } from "../../core/model/alerts/disk-full.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { Samples } from "../../core/promql/vector.js";
import { evaluateNow } from "../engine/condition.js";
import { amended, type Receiver } from "../notify/receiver.js";
import type { RecordedSample } from "../rules/recorder.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import type { MetricWindow } from "../series/window.js";
import type { IncidentReport, NotificationItem } from "../state/incident.js";
import { ESTIMATED_ABOVE_PERCENT, MEMORY_MS, secondsUntilFull, TRENDS_MS } from "./until-full.js";

/** gmond measures disks less often than this. */
const EVERY_MS = 60_000;

const WRITTEN = parseQuery(DISK_FULL);

export class DiskEstimates {
  readonly #series: CurrentSeries;
  readonly #windows: readonly MetricWindow[];
  #checkedMs = Number.NEGATIVE_INFINITY;
  /** By host. */
  #samples: ReadonlyMap<string, RecordedSample> = new Map();

  constructor(series: CurrentSeries) {
    this.#series = series;
    this.#windows = [...TRENDS_MS, MEMORY_MS].map((depthMs) => series.keep(DISK_USED, depthMs));
  }

  /** Call this with each evaluation. */
  update(nowMs: number): void {
    // The difference is negative if the clock was set back.
    if (Math.abs(nowMs - this.#checkedMs) < EVERY_MS) return;
    this.#checkedMs = nowMs;
    const samples = new Map<string, RecordedSample>();
    const add = (labels: Labels, value: number) => {
      const host = { cluster: labels.get("cluster"), host: labels.get("host") };
      samples.set(hostKey(host), { labels: host, metric: DISK_FULL, value });
    };
    // Ends series of hosts that no longer have an estimate, even those written before a restart.
    const written = evaluateNow(WRITTEN, this.#series, EVERYTHING, "held", nowMs);
    written.rows.labels.forEach((labels, row) => {
      if (written.present[row] === 1) add(labels, Number.NaN);
    });
    const rows = this.#fullDisks();
    const [lastHour = [], sixHours = [], week = []] = this.#windows.map((one) => one.samples(DISK_USED, rows, "fresh"));
    lastHour.forEach((used, i) => {
      const seconds = secondsUntilFull(used, sixHours[i] as Samples, week[i] as Samples);
      if (seconds !== undefined) add(used.labels, seconds);
    });
    this.#samples = samples;
  }

  /** Rows of disks that may get an estimate: only a few, so that other disks cost nothing. */
  #fullDisks(): number[] {
    const { values = [], fresh = [] } = this.#windows[0]?.columns.at(-1) ?? {};
    return [...fresh.keys()].filter((row) => fresh[row] === 1 && (values[row] as number) > ESTIMATED_ABOVE_PERCENT);
  }

  samples(): Iterable<RecordedSample> {
    return this.#samples.values();
  }

  /** @returns seconds until the host's fullest disk is full; undefined if there is no estimate */
  of(labels: AlertLabels): number | undefined {
    const { value = Number.NaN } = this.#samples.get(hostKey(labels)) ?? {};
    return Number.isNaN(value) ? undefined : value;
  }
}

/**
 * Adds to notifications about disks when they will be full, as estimated at the moment of sending.
 * @param secondsOf returns the seconds until a host's fullest disk is full, or undefined
 */
export function withDiskEstimates(
  receiver: Receiver,
  secondsOf: (labels: AlertLabels) => number | undefined,
): Receiver {
  const estimated = (item: NotificationItem): NotificationItem => {
    const seconds = secondsOf(item.labels);
    if (seconds === undefined) return item;
    const known = item.description === "" ? "" : `${item.description}. `;
    return { ...item, description: known + diskFullText(seconds) };
  };
  const withEstimates = (reports: readonly IncidentReport[]) =>
    reports.map((report) => (isAboutDisks(report) ? { ...report, items: report.items.map(estimated) } : report));
  return amended(
    receiver,
    (notification) => ({ ...notification, reports: withEstimates(notification.reports) }),
    withEstimates,
  );
}

/** Resolved alerts need no estimate. */
const isAboutDisks = ({ kind, condition }: IncidentReport) =>
  kind !== "ended" && (condition.includes(DISK_USED) || condition.includes(DISK_FULL));
