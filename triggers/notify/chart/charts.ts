/** Draws charts for a notification, for readers who cannot open the page. */

import { withDeadline } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import { TIME_NAMES, timeTicks } from "../../../core/chart/time-axis.js";
import { valueAxis } from "../../../core/chart/value-axis.js";
import { renderPng } from "../../../core/image/render-png.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { chartSubject } from "../../../core/promql/chart-subject.js";
import { escapeXml } from "../../../core/wire/xml/escape.js";
import type { IncidentReport, Notification, NotificationItem } from "../../state/incident.js";
import type { ReceiverContext } from "../receiver.js";
import type { RecentSamples } from "./recent-values.js";

export interface Chart {
  readonly png: Buffer;
  /** "cpu_temp of 8 hosts, limit 70", "cpu_temp, limits 80 and 88" */
  readonly title: string;
}

/** A digest has charts for its first incidents only. */
const CHARTS_MAX = 3;
const LINES_MAX = 8;

const BEFORE_MS = HOUR_MS;
/** For an alert that has lasted for days, only the end is shown. */
const SPAN_MAX_MS = 24 * HOUR_MS;
const SPAN_MIN_MS = 5 * 60_000;

/** No charts are better than a late notification. */
const TIMEOUT_MS = 5_000;

/** @returns charts by incident, without those that could not be drawn in time */
export async function chartsOf(
  { letter, reports, createdMs }: Notification,
  context: ReceiverContext,
): Promise<ReadonlyMap<string, Chart>> {
  const charts = new Map<string, Chart>();
  const { clock, logger } = context;
  const draw = async () => {
    for (const report of letter === undefined ? reports : []) {
      if (charts.size === CHARTS_MAX) return;
      const chart = await chartOf(report, createdMs, context);
      if (chart !== undefined) charts.set(report.incident, chart);
    }
  };
  try {
    await withDeadline(clock, draw(), TIMEOUT_MS, () => new Error("it took too long"));
  } catch (error) {
    logger.debug({ error: messageOf(error) }, "a chart could not be drawn");
  }
  return new Map(charts);
}

async function chartOf(
  { kind, condition, items, count }: IncidentReport,
  createdMs: number,
  { recent, site }: ReceiverContext,
): Promise<Chart | undefined> {
  const subject = kind === "command" ? undefined : chartSubject(condition);
  if (recent === undefined || subject === undefined || items.length === 0) return undefined;
  const firing = {
    fromMs: Math.min(...items.map(({ activeAtMs }) => activeAtMs)),
    toMs: Math.max(...items.map(({ endedAtMs }) => endedAtMs || createdMs)),
  };
  const fromMs = Math.max(firing.fromMs - BEFORE_MS, createdMs - SPAN_MAX_MS);
  const { metric } = subject;
  const limits = limitsOf(condition, items.slice(0, LINES_MAX));
  const lines: RecentSamples[] = [];
  for (const { labels } of items.slice(0, LINES_MAX)) {
    const samples = await recent(labels, metric, fromMs, createdMs);
    if (samples !== undefined) lines.push(samples);
  }
  // Leaves out the empty time before the first value, for example if Grate was started recently.
  const firstMs = Math.min(createdMs - SPAN_MIN_MS, ...lines.map(({ timesMs }) => timesMs[0] ?? createdMs));
  const times = { fromMs: Math.max(fromMs, firstMs), toMs: createdMs, firing, timezone: site.timezone };
  const svg = chartSvg({ lines, limits, units: unitsIn(items), ...times });
  if (svg === undefined) return undefined;
  const what = lines.length < count ? `${metric} of ${lines.length} hosts` : metric;
  return { png: await renderPng(svg), title: titleOf(what, limits) };
}

/** @returns the unit in "cpu_temp = 95 Celsius (limit 70)", or "" */
function unitsIn([item]: readonly NotificationItem[]): string {
  return /^\S+ = -?[\d.]+(?:e[-+]\d+)? ([^\s()]+)/.exec(item?.evidence ?? "")?.[1] ?? "";
}

/** Hosts may have different limits; the lowest comes first. */
function limitsOf(condition: string, items: readonly NotificationItem[]): number[] {
  const limits = items.flatMap(({ evidence }) => chartSubject(condition, [evidence])?.limit ?? []);
  return [...new Set(limits)].sort((a, b) => a - b);
}

function titleOf(what: string, limits: readonly number[]): string {
  if (limits.length === 0) return what;
  return `${what}, ${limits.length === 1 ? "limit" : "limits"} ${limits.join(" and ")}`;
}

export interface ChartData {
  /** One line for each host. */
  readonly lines: readonly RecentSamples[];
  readonly limits: readonly number[];
  /** Units of the values; "" if unknown. */
  readonly units: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** When the alert was active; this time is shaded. */
  readonly firing: { readonly fromMs: number; readonly toMs: number };
  readonly timezone: string;
}

/** Narrower than an email on a screen, so that the numbers are still readable on a phone. */
export const CHART_WIDTH = 420;
const HEIGHT = 160;

const LEFT = 58;
/** Leaves room for half of the last time label. */
const RIGHT = CHART_WIDTH - 20;
const TOP = 10;
const BOTTOM = HEIGHT - 24;

/** Readable on white and on black, because mail programs may use either. */
const COLORS = { line: "#2b8fb3", text: "#7c8894", grid: "#7c8894", alert: "#d9483d" };

const VALUE_STEPS = 5;
const TIMES_MAX = 6;

/** @returns a small chart, or undefined if there is nothing to draw */
export function chartSvg({ lines, limits, units, fromMs, toMs, firing, timezone }: ChartData): string | undefined {
  const values = lines.flatMap((line) => [...line.values]).filter(Number.isFinite);
  if (values.length === 0) return undefined;
  const { min, max, ticks } = valueAxis(
    values.reduce((a, b) => Math.min(a, b)),
    values.reduce((a, b) => Math.max(a, b)),
    { units, steps: VALUE_STEPS, include: limits },
  );
  const x = (timeMs: number) => {
    const part = (Math.min(Math.max(timeMs, fromMs), toMs) - fromMs) / (toMs - fromMs);
    return (LEFT + part * (RIGHT - LEFT)).toFixed(1);
  };
  const y = (value: number) => (BOTTOM - ((value - min) / (max - min)) * (BOTTOM - TOP)).toFixed(1);
  const width = lines.length === 1 ? 2 : 1.2;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${CHART_WIDTH}" height="${HEIGHT}" font-family="Open Sans" font-size="14">`,
    `<path d="M${x(firing.fromMs)} ${TOP}H${x(firing.toMs)}V${BOTTOM}H${x(firing.fromMs)}Z" fill="${COLORS.alert}" fill-opacity=".13"/>`,
    ...ticks.map(
      ({ value, label }) =>
        `<path d="M${LEFT} ${y(value)}H${RIGHT}" stroke="${COLORS.grid}" stroke-opacity=".3"/><text x="${LEFT - 6}" y="${Number(y(value)) + 4.5}" text-anchor="end" fill="${COLORS.text}">${escapeXml(label)}</text>`,
    ),
    ...timeTicks(fromMs, toMs, TIMES_MAX, timezone, TIME_NAMES).map(
      ({ timeMs, label }) =>
        `<path d="M${x(timeMs)} ${BOTTOM}v4" stroke="${COLORS.grid}"/><text x="${x(timeMs)}" y="${HEIGHT - 5}" text-anchor="middle" fill="${COLORS.text}">${label}</text>`,
    ),
    ...limits.map(
      (limit) =>
        `<path d="M${LEFT} ${y(limit)}H${RIGHT}" stroke="${COLORS.alert}" stroke-width="1.5" stroke-dasharray="5 4"/>`,
    ),
    ...lines.map(
      (line) =>
        `<path d="${pathOf(line, toMs, x, y)}" fill="none" stroke="${COLORS.line}" stroke-width="${width}" stroke-linejoin="round"/>`,
    ),
    "</svg>",
  ].join("");
}

/** Draws steps: a value holds until the next one, or until it is overdue. */
function pathOf(
  { timesMs, values, holdMs }: RecentSamples,
  toMs: number,
  x: (timeMs: number) => string,
  y: (value: number) => string,
): string {
  const steps: string[] = [];
  let endMs = Number.NEGATIVE_INFINITY;
  values.forEach((value, i) => {
    const timeMs = timesMs[i] as number;
    if (!Number.isFinite(value)) {
      endMs = Number.NEGATIVE_INFINITY;
      return;
    }
    const nextMs = timesMs[i + 1] ?? toMs;
    steps.push(endMs === timeMs ? `V${y(value)}` : `M${x(timeMs)} ${y(value)}`);
    endMs = Math.min(nextMs, timeMs + holdMs);
    steps.push(`H${x(endMs)}`);
  });
  return steps.join("");
}
