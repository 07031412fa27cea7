import type { Line } from "../../chart/lines.js";
import { linkToHost } from "../frame/address.js";

/** Builds a link to a chart line's host. Returns undefined if the line does not represent a single host. */
export function linkToLineHost(line: Pick<Line, "series"> | undefined): string | undefined {
  const { cluster, host } = line?.series.labels ?? {};
  return cluster === undefined || host === undefined ? undefined : linkToHost(cluster, host);
}
