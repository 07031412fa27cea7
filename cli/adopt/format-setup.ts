/** Formats the output of `grate adopt`, which describes what was found on this machine. */
import { printable } from "../../core/base/printable.js";
import type { Coverage } from "../../core/model/history/archive.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { pluralize } from "../terminal/output.js";
import type { GangliaSetup } from "./find-ganglia.js";

const LINE_LENGTH_MAX = 300;
const MONTH_MS = 30.44 * DAY_MS;

/** Describes the detected setup as a summary followed by one line for each file and directory. */
export function formatSetup({ dataSources, files, rrds }: GangliaSetup): string[] {
  const history = rrds?.coverage === undefined ? "no history yet" : `${formatSpan(rrds.coverage)} of history`;
  const headline =
    rrds === undefined || rrds.hosts === 0
      ? `${pluralize(dataSources.length, "data source")}, ${history}`
      : `${pluralize(rrds.clusters, "cluster")}, ${pluralize(rrds.hosts, "host")}, ${history}`;
  return [
    headline,
    ...files.map(({ file, summary }) => `  ${file}: ${summary}`),
    ...(rrds === undefined ? [] : [`  ${rrds.dir}: ${rrds.error === "" ? "gmetad's RRD files" : rrds.error}`]),
  ].map((line) => printable(line, LINE_LENGTH_MAX));
}

/** Formats the time span of the history, in months if it is at least three months and in days otherwise. */
export function formatSpan({ fromMs, toMs }: Coverage): string {
  const spanMs = toMs - fromMs;
  const months = Math.round(spanMs / MONTH_MS);
  return months > 2 ? pluralize(months, "month") : pluralize(Math.max(1, Math.round(spanMs / DAY_MS)), "day");
}
