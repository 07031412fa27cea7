/** What is wrong with Grate itself, and what to do about it. Pure. */

import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { isClockOff, type SourceHealth } from "../../../../core/model/hosts/source.js";
import { DISAGREEMENT_TEXTS, type Disagreement } from "../../../../core/model/jobs/disagreements.js";
import type { StatusAnswer } from "../../../api/responses.js";
import { commandLine } from "../../text/commands.js";
import { say, sayCount } from "../../text/say.js";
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
  const words = { source, hosts: shownHosts(foldHosts(hosts)) };
  return {
    what: sayCount(hosts.length, one, many, words),
    advice: say(advice),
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
    const what = say("The collector does not answer: {reason}", { reason: collector.error });
    add(what, say("Is it running, and does it listen at {address}?", { address: collector.address }));
    return problems;
  }
  if (sources.length === 0) add(say("Nothing is monitored: no sources are configured."), "");
  for (const source of sources) {
    if (source.state === "failing") {
      add(`${source.name}: ${source.message || say("failing")}`, sourceAdvice(source));
    }
    if (isClockOff(source.skewMs)) {
      const words = { source: source.name, age: formatAge(Math.abs(source.skewMs)) };
      const what =
        source.skewMs > 0
          ? say("The clock of {source} is {age} ahead", words)
          : say("The clock of {source} is {age} behind", words);
      add(what, say("Values are not affected, but its logs are: set the clock by NTP."), false);
    }
  }
  for (const { name, isFailing, behindMs } of stores) {
    if (!isFailing && behindMs <= BEHIND_MS_MAX) continue;
    const words = { store: name, age: formatAge(behindMs) };
    const what =
      behindMs > 0
        ? say("History in {store} lacks the last {age}", words)
        : say("History in {store} has a problem", words);
    add(
      what,
      say("Is its disk full, or the other machine unreachable? Missing data is kept and written later."),
      true,
      STATUS,
    );
  }
  for (const { name, isFailing, queued } of receivers) {
    if (!isFailing) continue;
    const what = sayCount(
      queued,
      "Notifications for {receiver} cannot be delivered, {count} waits",
      "Notifications for {receiver} cannot be delivered, {count} wait",
      { receiver: name },
    );
    add(what, say("Send a test to see what is wrong:"), true, commandLine("grate", "notify-test", name));
  }
  if (receiverCount === 0) {
    add(
      say("Nobody is notified of alerts: no receivers are configured."),
      say("Add one, such as an email address."),
      false,
    );
  }
  if (viewer.version !== "" && collector.version !== "" && viewer.version !== collector.version) {
    const words = { viewer: viewer.version, collector: collector.version };
    add(say("The viewer is version {viewer}, the collector {collector}", words), say("Restart both."), false);
  }
  const { faultCount, noteCount } = collector;
  if (faultCount + noteCount > 0) {
    add(
      sayCount(
        faultCount + noteCount,
        "The collector has {count} message for you",
        "The collector has {count} messages for you",
      ),
      say("They may name files and servers, so they are only shown on its machine:"),
      faultCount > 0,
      STATUS,
    );
  }
  return problems.sort((a, b) => Number(b.isGrave) - Number(a.isGrave));
}

const STATUS = "grate status";

function sourceAdvice({ message }: SourceHealth): string {
  if (message.includes("refused"))
    return say("Is gmond or gmetad running there, and does its configuration allow this machine?");
  if (/no answer|does not answer|no route|unreachable/.test(message)) {
    return say("Is the machine up, and does a firewall let this port through?");
  }
  if (message.includes("no such host name")) return say("Is the name in the configuration spelled right?");
  return say("It is retried automatically.");
}
