/** Pure functions that build an incident's chart from its query results. */
import type { IncidentChart } from "../../../../core/model/alerts/incident.js";
import type { ChartResponse } from "../../../api/chart.js";
import { createPlainStrip, type Layer, type Strip } from "../../../chart/strips.js";

/**
 * Returns the chart's queries: one for the monitored value, and one for the threshold if the threshold varies over
 * time.
 */
export function listChartQueries({ query, limit }: IncidentChart): string[] {
  return typeof limit === "string" ? [query, limit] : [query];
}

/**
 * Parses the value from an alert's text, such as "cpu_temp = 95 Celsius". This value is shown until the chart has
 * loaded.
 */
export function parseEvidenceValue(evidence: string, metric: string): number | undefined {
  const start = `${metric} = `;
  if (metric === "" || !evidence.startsWith(start)) return undefined;
  const value = Number.parseFloat(evidence.slice(start.length));
  return Number.isNaN(value) ? undefined : value;
}

/**
 * Builds the strip that plots an incident's value, and its limit if that was queried.
 * @param isResolved whether to draw the line in a muted colour
 */
export function createIncidentStrip(
  chart: IncidentChart,
  response: ChartResponse,
  units: string,
  isResolved: boolean,
): Strip {
  const [line, limit] = response.results.map(({ series }) => series[0]);
  const values = line?.values ?? new Array<null>(response.count).fill(null);
  const shape = chart.shows === "down" ? "area" : "line";
  const layers: Layer[] = [{ label: "value", colour: isResolved ? 7 : 1, shape, values, now: line?.now }];
  if (limit !== undefined) layers.push({ label: "limit", colour: 7, shape: "most", ...limit });
  return createPlainStrip(chart.metric, units, layers);
}
