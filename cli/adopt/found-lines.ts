/** Output of `grate adopt`: what was found on this machine. */
import { printable } from "../../core/base/printable.js";
import type { Coverage } from "../../core/model/history/archive.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { count } from "../terminal/output.js";
import type { Found } from "./find-ganglia.js";

const LINE_LENGTH_MAX = 300;
const MONTH_MS = 30.44 * DAY_MS;

/** @returns a summary, then one line for each file and directory */
export function foundLines({ dataSources, files, rrds }: Found): string[] {
  const history = rrds?.coverage === undefined ? "no history yet" : `${spanOf(rrds.coverage)} of history`;
  const first =
    rrds === undefined || rrds.hosts === 0
      ? `${count(dataSources.length, "data source")}, ${history}`
      : `${count(rrds.clusters, "cluster")}, ${count(rrds.hosts, "host")}, ${history}`;
  return [
    first,
    ...files.map(({ file, says }) => `  ${file}: ${says}`),
    ...(rrds === undefined ? [] : [`  ${rrds.dir}: ${rrds.fault === "" ? "RRD files of gmetad" : rrds.fault}`]),
  ].map((line) => printable(line, LINE_LENGTH_MAX));
}

/** In months from three on, otherwise in days. */
export function spanOf({ fromMs, toMs }: Coverage): string {
  const spanMs = toMs - fromMs;
  const months = Math.round(spanMs / MONTH_MS);
  return months > 2 ? count(months, "month") : count(Math.max(1, Math.round(spanMs / DAY_MS)), "day");
}
