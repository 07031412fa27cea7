/** Pure functions for custom views: sets of charts and their queries, stored entirely in the URL. */
import type { Parameters } from "../frame/address.js";

export interface PinnedChart {
  readonly title: string;
  /** At least one PromQL query. */
  readonly queries: readonly string[];
}

export interface CustomView {
  readonly title: string;
  readonly charts: readonly PinnedChart[];
}

export const CHARTS_MAX = 24;
/** Maximum URL length. Servers and proxies accept URLs of up to 8 kB. */
const URL_LENGTH_MAX = 7_000;

/** Parses a view from the human-readable parameters title=...&q1=...&t1=...&q2=... */
export function parseView(parameters: Parameters): CustomView {
  const charts: PinnedChart[] = [];
  for (let i = 1; i <= CHARTS_MAX; i++) {
    const queries = decodeQueries(parameters[`q${i}`] ?? "");
    if (queries.length > 0) charts.push({ title: parameters[`t${i}`] ?? "", queries });
  }
  return { title: parameters["title"] ?? "", charts };
}

/**
 * Converts a view to URL parameters. Unused parameters are included as undefined, so that their old values are removed.
 */
export function toViewParameters({ title, charts }: CustomView): Record<string, string | undefined> {
  const parameters: Record<string, string | undefined> = { title: title || undefined };
  for (let i = 1; i <= CHARTS_MAX; i++) {
    const chart = charts[i - 1];
    parameters[`q${i}`] = chart && encodeQueries(chart.queries);
    parameters[`t${i}`] = chart?.title || undefined;
  }
  return parameters;
}

/**
 * Encodes a chart's queries as a single parameter. A query never begins with a bracket, so a JSON array cannot be
 * mistaken for a query.
 */
function encodeQueries(queries: readonly string[]): string | undefined {
  return queries.length === 1 ? queries[0] : JSON.stringify(queries);
}

function decodeQueries(text: string): string[] {
  if (!text.startsWith("[")) return text === "" ? [] : [text];
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) ? list.filter((item): item is string => typeof item === "string" && item !== "") : [];
  } catch {
    return [];
  }
}

/** Returns a key that identifies the view: its URL without the time parameters. */
export function getViewKey(view: CustomView): string {
  const entries = Object.entries(toViewParameters(view)).filter(
    (entry): entry is [string, string] => entry[1] !== undefined,
  );
  return new URLSearchParams(entries).toString();
}

/** Returns the view with a chart appended, or undefined if there is no room for it. */
export function withChart(view: CustomView, chart: PinnedChart): CustomView | undefined {
  const next = { ...view, charts: [...view.charts, chart] };
  return next.charts.length > CHARTS_MAX || getViewKey(next).length > URL_LENGTH_MAX ? undefined : next;
}

/**
 * Returns the view with one chart moved.
 * @param offset -1 moves it one position earlier
 */
export function withChartMoved({ title, charts }: CustomView, position: number, offset: number): CustomView {
  const chart = charts[position];
  const target = position + offset;
  if (chart === undefined || target < 0 || target >= charts.length) return { title, charts };
  return { title, charts: charts.toSpliced(position, 1).toSpliced(target, 0, chart) };
}
