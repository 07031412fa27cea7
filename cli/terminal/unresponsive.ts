/** Describes that no source answers for a cluster. */
import { zonedDate } from "../../core/chart/time-zone.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { formatAge } from "./output.js";
import { printable } from "./printable.js";

/** @returns "no answer from gmond1 for 4m 10s; hosts as of 09:41"; undefined while a source answers */
export function unansweredText(answer: ClusterAnswer, nowMs: number): string | undefined {
  const { answeredMs = 0, silentSources } = answer;
  if (silentSources === undefined) return undefined;
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const time = zonedDate(answeredMs, timeZone).toISOString().slice(0, 16).replace("T", " ");
  const from = silentSources.length === 0 ? "" : ` from ${printable(silentSources.join(", "))}`;
  return `no answer${from} for ${formatAge(nowMs, answeredMs)}; hosts as of ${nowMs - answeredMs < DAY_MS ? time.slice(11) : time}`;
}
