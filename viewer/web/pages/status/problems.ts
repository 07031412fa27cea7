/** What is wrong with Grate itself, and what to do about it. Pure. */

import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { isClockOff, type SourceHealth } from "../../../../core/model/hosts/source.js";
import { DISAGREEMENT_TEXTS, type Disagreement } from "../../../../core/model/jobs/disagreements.js";
import { fillBraces } from "../../../../core/model/util/braces.js";
import type { StatusAnswer } from "../../../api/responses.js";
import { commandLine } from "../../text/commands.js";
import { formatCount, plural } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/age.js";

export interface Problem {
  readonly what: string;
  /** What to do; may be empty. */
  readonly advice: string;
  /** A command that helps, to copy. */
  readonly command?: string;
  /** Whether data or notifications are missing, or soon will be. */
  readonly isGrave: boolean;
}

export function disagreementProblem({ kind, source, hosts }: Disagreement): Problem {
  const { one, many, advice } = DISAGREEMENT_TEXTS[kind];
  const words = { count: formatCount(hosts.length), source, hosts: shownHosts(foldHosts(hosts)) };
  return {
    what: fillBraces(hosts.length === 1 ? one : many, words),
    advice,
    isGrave: kind === "allocated-but-dead",
  };
}

/** Stores get new samples every ten minutes. */
const BEHIND_MS_MAX = 30 * 60_000;

/** @returns the most severe first */
export function problemsOf(status: StatusAnswer): Problem[] {
  const { collector, viewer, sources, stores, receivers, receiverCount } = status;
  const problems: Problem[] = [];
  const add = (what: string, advice: string, isGrave = true, command?: string) =>
    problems.push({ what, advice, isGrave, ...(command !== undefined && { command }) });
  if (!collector.connected) {
    const what = `The collector does not answer: ${collector.error}`;
    add(what, `Is it running, and does it listen at ${collector.address}?`);
    return problems;
  }
  if (sources.length === 0) add("Nothing is monitored: no sources are configured.", "");
  for (const source of sources) {
    if (source.state === "failing") {
      add(`${source.name}: ${source.message || "failing"}`, sourceAdvice(source));
    }
    if (isClockOff(source.skewMs)) {
      const what = `The clock of ${source.name} is ${formatAge(Math.abs(source.skewMs))} ${source.skewMs > 0 ? "ahead" : "behind"}`;
      add(what, "Values are not affected, but its logs are: set the clock by NTP.", false);
    }
  }
  for (const { name, isFailing, behindMs } of stores) {
    if (!isFailing && behindMs <= BEHIND_MS_MAX) continue;
    const what =
      behindMs > 0 ? `History in ${name} lacks the last ${formatAge(behindMs)}` : `History in ${name} has a problem`;
    add(
      what,
      "Is its disk full, or the other machine unreachable? Missing data is kept and written later.",
      true,
      STATUS,
    );
  }
  for (const { name, isFailing, queued } of receivers) {
    if (!isFailing) continue;
    const what = `Notifications for ${name} cannot be delivered, ${plural(queued, "waits", "wait")}`;
    add(what, "Send a test to see what is wrong:", true, commandLine("grate", "notify-test", name));
  }
  if (receiverCount === 0) {
    add("Nobody is notified of alerts: no receivers are configured.", "Add one, such as an email address.", false);
  }
  if (viewer.version !== "" && collector.version !== "" && viewer.version !== collector.version) {
    add(`The viewer is version ${viewer.version}, the collector ${collector.version}`, "Restart both.", false);
  }
  const { faultCount, noteCount } = collector;
  if (faultCount + noteCount > 0) {
    add(
      `The collector has ${plural(faultCount + noteCount, "message")} for you`,
      "They may name files and servers, so they are only shown on its machine:",
      faultCount > 0,
      STATUS,
    );
  }
  return problems.sort((a, b) => Number(b.isGrave) - Number(a.isGrave));
}

const STATUS = "grate status";

function sourceAdvice({ message }: SourceHealth): string {
  if (message.includes("refused"))
    return "Is gmond or gmetad running there, and does its configuration allow this machine?";
  if (/no answer|does not answer|no route|unreachable/.test(message)) {
    return "Is the machine up, and does a firewall let this port through?";
  }
  if (message.includes("no such host name")) return "Is the name in the configuration spelled right?";
  return "It is retried automatically.";
}
