/** The chart of an incident, from the answer to its queries. Pure. */
import type { IncidentChart } from "../../../../core/model/alerts/incident.js";
import type { ChartAnswer } from "../../../api/chart.js";
import { type Layer, plainStrip, type Strip } from "../../../chart/strips.js";

/** @returns the queries of the chart: the compared value, and its limit if that changes over time */
export function queriesOf({ query, limit }: IncidentChart): string[] {
  return typeof limit === "string" ? [query, limit] : [query];
}

/** @returns the value in the alert's own text, shown until the chart has loaded: "cpu_temp = 95 Celsius" */
export function valueIn(evidence: string, metric: string): number | undefined {
  const start = `${metric} = `;
  if (metric === "" || !evidence.startsWith(start)) return undefined;
  const value = Number.parseFloat(evidence.slice(start.length));
  return Number.isNaN(value) ? undefined : value;
}

/** @param isOver draws the line in a quiet colour */
export function incidentStrip(chart: IncidentChart, answer: ChartAnswer, units: string, isOver: boolean): Strip {
  const [line, limit] = answer.results.map(({ series }) => series[0]);
  const values = line?.values ?? new Array<null>(answer.count).fill(null);
  const shape = chart.shows === "down" ? "area" : "line";
  const layers: Layer[] = [{ label: "value", colour: isOver ? 7 : 1, shape, values, now: line?.now }];
  if (limit !== undefined) layers.push({ label: "limit", colour: 7, shape: "most", ...limit });
  return plainStrip(chart.metric, units, layers);
}
