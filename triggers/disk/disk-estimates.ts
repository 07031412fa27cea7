import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import { DISK_FULL, DISK_USED, formatDiskFullEstimate } from "../../core/model/alerts/disk-full.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { Samples } from "../../core/promql/vector.js";
import { evaluateNow } from "../engine/condition.js";
import { type Receiver, withAmendments } from "../notify/receiver.js";
import type { RecordedSample } from "../rules/recorder.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import type { MetricWindow } from "../series/window.js";
import type { IncidentReport, NotificationItem } from "../state/incident.js";
import {
  CLEANUP_LOOKBACK_MS,
  ESTIMATE_THRESHOLD_PERCENT,
  estimateSecondsUntilFull,
  TREND_RANGES_MS,
} from "./until-full.js";

/** How often the estimates are recomputed. gmond measures disks less often than this. */
const UPDATE_INTERVAL_MS = 60_000;

const DISK_FULL_QUERY = parseQuery(DISK_FULL);

/**
 * Estimates when each host's disk will be full, and provides the result as a series for triggers, pages and `grate
 * explain`.
 */
export class DiskEstimates {
  readonly #series: CurrentSeries;
  readonly #windows: readonly MetricWindow[];
  #checkedMs = Number.NEGATIVE_INFINITY;
  /** The current estimates, keyed by host. */
  #samples: ReadonlyMap<string, RecordedSample> = new Map();

  constructor(series: CurrentSeries) {
    this.#series = series;
    this.#windows = [...TREND_RANGES_MS, CLEANUP_LOOKBACK_MS].map((depthMs) => series.retain(DISK_USED, depthMs));
  }

  /** Recomputes the estimates at most once a minute. Call this on every evaluation. */
  update(nowMs: number): void {
    // Use the absolute value, because the difference is negative if the clock was set back.
    if (Math.abs(nowMs - this.#checkedMs) < UPDATE_INTERVAL_MS) return;
    this.#checkedMs = nowMs;
    const samples = new Map<string, RecordedSample>();
    const add = (labels: Labels, value: number) => {
      const host = { cluster: labels.get("cluster"), host: labels.get("host") };
      samples.set(hostKey(host), { labels: host, metric: DISK_FULL, value });
    };
    // If a host no longer has an estimate, mark its series as stale. This includes series written before a restart.
    const written = evaluateNow(DISK_FULL_QUERY, this.#series, EVERYTHING, "held", nowMs);
    written.rows.labels.forEach((labels, row) => {
      if (written.present[row] === 1) add(labels, Number.NaN);
    });
    const rows = this.#findNearlyFullDisks();
    const [lastHour = [], sixHours = [], week = []] = this.#windows.map((window) =>
      window.samples(DISK_USED, rows, "fresh"),
    );
    lastHour.forEach((used, i) => {
      const seconds = estimateSecondsUntilFull(used, sixHours[i] as Samples, week[i] as Samples);
      if (seconds !== undefined) add(used.labels, seconds);
    });
    this.#samples = samples;
  }

  /**
   * Returns the rows of disks that are full enough to need an estimate. These are rare, and all other disks are
   * skipped.
   */
  #findNearlyFullDisks(): number[] {
    const { values = [], fresh = [] } = this.#windows[0]?.columns.at(-1) ?? {};
    return [...fresh.keys()].filter((row) => fresh[row] === 1 && (values[row] as number) > ESTIMATE_THRESHOLD_PERCENT);
  }

  samples(): Iterable<RecordedSample> {
    return this.#samples.values();
  }

  /** Returns the seconds until the host's fullest disk is full, or undefined if there is no estimate. */
  get(labels: AlertLabels): number | undefined {
    const { value = Number.NaN } = this.#samples.get(hostKey(labels)) ?? {};
    return Number.isNaN(value) ? undefined : value;
  }
}

/**
 * Wraps a receiver so that disk notifications include the estimated time until the disk is full. The estimate is taken
 * when the notification is sent.
 * @param getSeconds returns the seconds until a host's fullest disk is full, or undefined
 */
export function withDiskEstimates(
  receiver: Receiver,
  getSeconds: (labels: AlertLabels) => number | undefined,
): Receiver {
  const addEstimate = (item: NotificationItem): NotificationItem => {
    const seconds = getSeconds(item.labels);
    if (seconds === undefined) return item;
    const prefix = item.description === "" ? "" : `${item.description}. `;
    return { ...item, description: prefix + formatDiskFullEstimate(seconds) };
  };
  const withEstimates = (reports: readonly IncidentReport[]) =>
    reports.map((report) => (isAboutDisks(report) ? { ...report, items: report.items.map(addEstimate) } : report));
  return withAmendments(
    receiver,
    (notification) => ({ ...notification, reports: withEstimates(notification.reports) }),
    withEstimates,
  );
}

/** Whether the report is about disks that are still filling up. Resolved alerts need no estimate. */
const isAboutDisks = ({ kind, condition }: IncidentReport) =>
  kind !== "ended" && (condition.includes(DISK_USED) || condition.includes(DISK_FULL));
