/** Draws charts to embed in a notification, for recipients who cannot open the web view. */

import { withDeadline } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { computeTimeTicks, TIME_NAMES } from "../../../core/chart/time-axis.js";
import { computeValueAxis } from "../../../core/chart/value-axis.js";
import { renderPng } from "../../../core/image/render-png.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { findChartSubject } from "../../../core/promql/chart-subject.js";
import { escapeXml } from "../../../core/wire/xml/escape.js";
import type { IncidentReport, Notification, NotificationItem } from "../../state/incident.js";
import type { ReceiverContext } from "../receiver.js";
import type { RecentSamples } from "./recent-values.js";

export interface Chart {
  readonly png: Buffer;
  /** Chart title, such as "cpu_temp of 8 hosts, limit 70" or "cpu_temp, limits 80 and 88". */
  readonly title: string;
}

/** Maximum number of charts per notification. In a digest, only the first incidents get a chart. */
const CHARTS_MAX = 3;
const LINES_MAX = 8;

const LEAD_IN_MS = HOUR_MS;
/** Maximum time span of a chart. For an alert that has lasted for days, only the most recent part is shown. */
const SPAN_MAX_MS = 24 * HOUR_MS;
const SPAN_MIN_MS = 5 * 60_000;

/** Timeout for drawing charts. Omitting the charts is better than delaying the notification. */
const TIMEOUT_MS = 5_000;

/**
 * Draws a notification's charts and returns them keyed by incident. Charts that could not be drawn in time are omitted.
 */
export async function drawCharts(
  { letter: plainMessage, reports, createdMs }: Notification,
  context: ReceiverContext,
): Promise<ReadonlyMap<string, Chart>> {
  const charts = new Map<string, Chart>();
  const { clock, logger } = context;
  const draw = async () => {
    for (const report of plainMessage === undefined ? reports : []) {
      if (charts.size === CHARTS_MAX) return;
      const chart = await drawChart(report, createdMs, context);
      if (chart !== undefined) charts.set(report.incident, chart);
    }
  };
  try {
    await withDeadline(clock, draw(), TIMEOUT_MS, () => new Error("timed out"));
  } catch (error) {
    logger.debug({ error: getErrorMessage(error) }, "could not render a chart");
  }
  return new Map(charts);
}

async function drawChart(
  { kind, condition, items, count }: IncidentReport,
  createdMs: number,
  { recent, site }: ReceiverContext,
): Promise<Chart | undefined> {
  const subject = kind === "command" ? undefined : findChartSubject(condition);
  if (recent === undefined || subject === undefined || items.length === 0) return undefined;
  const firing = {
    fromMs: Math.min(...items.map(({ activeAtMs }) => activeAtMs)),
    toMs: Math.max(...items.map(({ endedAtMs }) => endedAtMs || createdMs)),
  };
  const fromMs = Math.max(firing.fromMs - LEAD_IN_MS, createdMs - SPAN_MAX_MS);
  const { metric } = subject;
  const limits = listLimits(condition, items.slice(0, LINES_MAX));
  const lines: RecentSamples[] = [];
  for (const { labels } of items.slice(0, LINES_MAX)) {
    const samples = await recent(labels, metric, fromMs, createdMs);
    if (samples !== undefined) lines.push(samples);
  }
  // Skip the empty period before the first value, for example if Grate was started recently.
  const firstMs = Math.min(createdMs - SPAN_MIN_MS, ...lines.map(({ timesMs }) => timesMs[0] ?? createdMs));
  const times = { fromMs: Math.max(fromMs, firstMs), toMs: createdMs, firing, timezone: site.timezone };
  const svg = renderChartSvg({ lines, limits, units: extractUnits(items), ...times });
  if (svg === undefined) return undefined;
  const name = lines.length < count ? `${metric} of ${lines.length} hosts` : metric;
  return { png: await renderPng(svg), title: formatTitle(name, limits) };
}

/** Extracts the unit from evidence such as "cpu_temp = 95 Celsius (limit 70)". Returns "" if there is none. */
function extractUnits([item]: readonly NotificationItem[]): string {
  return /^\S+ = -?[\d.]+(?:e[-+]\d+)? ([^\s()]+)/.exec(item?.evidence ?? "")?.[1] ?? "";
}

/** Lists the distinct limits in ascending order. Hosts may have different limits. */
function listLimits(condition: string, items: readonly NotificationItem[]): number[] {
  const limits = items.flatMap(({ evidence }) => findChartSubject(condition, [evidence])?.limit ?? []);
  return [...new Set(limits)].sort((a, b) => a - b);
}

function formatTitle(name: string, limits: readonly number[]): string {
  if (limits.length === 0) return name;
  return `${name}, ${limits.length === 1 ? "limit" : "limits"} ${limits.join(" and ")}`;
}

export interface ChartData {
  /** One line per host. */
  readonly lines: readonly RecentSamples[];
  readonly limits: readonly number[];
  /** Units of the values; "" if unknown. */
  readonly units: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** The period during which the alert was active. It is shaded in the chart. */
  readonly firing: { readonly fromMs: number; readonly toMs: number };
  readonly timezone: string;
}

/** Chart width. It is narrower than an email on a desktop screen, so that the numbers remain readable on a phone. */
export const CHART_WIDTH = 420;
const CHART_HEIGHT = 160;

const PLOT_LEFT = 58;
/** Right edge of the plot area. The margin leaves room for half of the last time label. */
const PLOT_RIGHT = CHART_WIDTH - 20;
const PLOT_TOP = 10;
const PLOT_BOTTOM = CHART_HEIGHT - 24;

/** Chart colors, readable on both white and black because email clients may use either background. */
const COLORS = { line: "#2b8fb3", text: "#7c8894", grid: "#7c8894", alert: "#d9483d" };

const VALUE_STEPS = 5;
const TIME_TICKS_MAX = 6;

/** Renders a small chart as SVG. Returns undefined if there is nothing to draw. */
export function renderChartSvg({
  lines,
  limits,
  units,
  fromMs,
  toMs,
  firing,
  timezone,
}: ChartData): string | undefined {
  const values = lines.flatMap((line) => [...line.values]).filter(Number.isFinite);
  if (values.length === 0) return undefined;
  const { min, max, ticks } = computeValueAxis(
    values.reduce((a, b) => Math.min(a, b)),
    values.reduce((a, b) => Math.max(a, b)),
    { units, steps: VALUE_STEPS, include: limits },
  );
  const x = (timeMs: number) => {
    const fraction = (Math.min(Math.max(timeMs, fromMs), toMs) - fromMs) / (toMs - fromMs);
    return (PLOT_LEFT + fraction * (PLOT_RIGHT - PLOT_LEFT)).toFixed(1);
  };
  const y = (value: number) => (PLOT_BOTTOM - ((value - min) / (max - min)) * (PLOT_BOTTOM - PLOT_TOP)).toFixed(1);
  const width = lines.length === 1 ? 2 : 1.2;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${CHART_WIDTH}" height="${CHART_HEIGHT}" font-family="Open Sans" font-size="14">`,
    `<path d="M${x(firing.fromMs)} ${PLOT_TOP}H${x(firing.toMs)}V${PLOT_BOTTOM}H${x(firing.fromMs)}Z" fill="${COLORS.alert}" fill-opacity=".13"/>`,
    ...ticks.map(
      ({ value, label }) =>
        `<path d="M${PLOT_LEFT} ${y(value)}H${PLOT_RIGHT}" stroke="${COLORS.grid}" stroke-opacity=".3"/><text x="${PLOT_LEFT - 6}" y="${Number(y(value)) + 4.5}" text-anchor="end" fill="${COLORS.text}">${escapeXml(label)}</text>`,
    ),
    ...computeTimeTicks(fromMs, toMs, TIME_TICKS_MAX, timezone, TIME_NAMES).map(
      ({ timeMs, label }) =>
        `<path d="M${x(timeMs)} ${PLOT_BOTTOM}v4" stroke="${COLORS.grid}"/><text x="${x(timeMs)}" y="${CHART_HEIGHT - 5}" text-anchor="middle" fill="${COLORS.text}">${label}</text>`,
    ),
    ...limits.map(
      (limit) =>
        `<path d="M${PLOT_LEFT} ${y(limit)}H${PLOT_RIGHT}" stroke="${COLORS.alert}" stroke-width="1.5" stroke-dasharray="5 4"/>`,
    ),
    ...lines.map(
      (line) =>
        `<path d="${buildPath(line, toMs, x, y)}" fill="none" stroke="${COLORS.line}" stroke-width="${width}" stroke-linejoin="round"/>`,
    ),
    "</svg>",
  ].join("");
}

/** Builds a stepped SVG path, in which each value extends to the next sample or until it becomes overdue. */
function buildPath(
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
