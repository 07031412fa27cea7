/** Pure functions that identify problems with Grate itself and suggest remedies. */

import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { isClockSkewed, type SourceHealth } from "../../../../core/model/hosts/source.js";
import { DISAGREEMENT_TEXTS, type Disagreement } from "../../../../core/model/jobs/disagreements.js";
import { fillTemplate } from "../../../../core/model/util/braces.js";
import type { StatusResponse } from "../../../api/responses.js";
import { formatCommandLine } from "../../text/commands.js";
import { formatCount, plural } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/age.js";

export interface Problem {
  readonly summary: string;
  /** The suggested remedy; may be empty. */
  readonly advice: string;
  /** A helpful command for the user to copy. */
  readonly command?: string;
  /** Whether data or notifications are being lost, or soon will be. */
  readonly isSevere: boolean;
}

/** Converts a disagreement between data sources into a problem that includes advice. */
export function describeDisagreement({ kind, source, hosts }: Disagreement): Problem {
  const { one, many, advice } = DISAGREEMENT_TEXTS[kind];
  const values = { count: formatCount(hosts.length), source, hosts: shortenHosts(foldHosts(hosts)) };
  return {
    summary: fillTemplate(hosts.length === 1 ? one : many, values),
    advice,
    isSevere: kind === "allocated-but-dead",
  };
}

/** Maximum store lag before a problem is reported. Stores receive new samples every ten minutes. */
const STORE_LAG_MS_MAX = 30 * 60_000;

/** Lists the problems found in a status response, most severe first. */
export function findProblems(status: StatusResponse): Problem[] {
  const { collector, viewer, sources, stores, receivers, receiverCount } = status;
  const problems: Problem[] = [];
  const add = (summary: string, advice: string, isSevere = true, command?: string) =>
    problems.push({ summary, advice, isSevere, ...(command !== undefined && { command }) });
  if (!collector.connected) {
    const summary = `The collector is not responding: ${collector.error}`;
    add(summary, `Is it running and listening on ${collector.address}?`);
    return problems;
  }
  if (sources.length === 0) add("Nothing is being monitored: no sources are configured.", "");
  for (const source of sources) {
    if (source.state === "failing") {
      add(`${source.name}: ${source.message || "failing"}`, getSourceAdvice(source));
    }
    if (isClockSkewed(source.skewMs)) {
      const summary = `The clock of ${source.name} is ${formatAge(Math.abs(source.skewMs))} ${source.skewMs > 0 ? "ahead" : "behind"}`;
      add(
        summary,
        "Metrics are not affected, but that machine's log timestamps are wrong. Synchronise its clock with NTP.",
        false,
      );
    }
  }
  for (const { name, isFailing, behindMs } of stores) {
    if (!isFailing && behindMs <= STORE_LAG_MS_MAX) continue;
    const summary =
      behindMs > 0
        ? `History in ${name} is missing the last ${formatAge(behindMs)}`
        : `History in ${name} has a problem`;
    add(
      summary,
      "Is the disk full, or is the remote server unreachable? The missing data is buffered and will be written later.",
      true,
      STATUS_COMMAND,
    );
  }
  for (const { name, isFailing, queued } of receivers) {
    if (!isFailing) continue;
    const summary = `Notifications for ${name} cannot be delivered, ${plural(queued, "is waiting", "are waiting")}`;
    add(
      summary,
      "Send a test notification to diagnose the problem:",
      true,
      formatCommandLine("grate", "notify-test", name),
    );
  }
  if (receiverCount === 0) {
    add("Nobody is notified of alerts: no receivers are configured.", "Add one, such as an email address.", false);
  }
  if (viewer.version !== "" && collector.version !== "" && viewer.version !== collector.version) {
    add(
      `The viewer is version ${viewer.version}, but the collector is version ${collector.version}`,
      "Restart both.",
      false,
    );
  }
  const { faultCount, noteCount } = collector;
  if (faultCount + noteCount > 0) {
    add(
      `The collector has ${plural(faultCount + noteCount, "message")} for you`,
      "They may contain file and server names, so they are only shown on the collector's machine:",
      faultCount > 0,
      STATUS_COMMAND,
    );
  }
  return problems.sort((a, b) => Number(b.isSevere) - Number(a.isSevere));
}

const STATUS_COMMAND = "grate status";

function getSourceAdvice({ message }: SourceHealth): string {
  if (message.includes("refused"))
    return "Is gmond or gmetad running there, and does its configuration allow this machine?";
  if (/no response|(is|does) not respond|no route|unreachable/.test(message)) {
    return "Is the machine up, and is this port open in the firewall?";
  }
  if (message.includes("no such host name")) return "Is the name in the configuration spelled correctly?";
  return "Grate will retry automatically.";
}
