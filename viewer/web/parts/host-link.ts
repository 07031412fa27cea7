/** A link to the host of a line. */
import type { Line } from "../../chart/lines.js";
import { linkToHost } from "../frame/address.js";

/** @returns undefined if the line is not about a single host */
export function hostLinkOf(line: Pick<Line, "series"> | undefined): string | undefined {
  const { cluster, host } = line?.series.labels ?? {};
  return cluster === undefined || host === undefined ? undefined : linkToHost(cluster, host);
}
