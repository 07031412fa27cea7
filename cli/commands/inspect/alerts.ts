/** `grate alerts`. */
import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { hostTest } from "../../../core/config/host-pattern.js";
import { eventsAnswerSchema } from "../../../core/control-port/events-response.js";
import type { AlertEvent, AlertLabels } from "../../../core/model/alerts/alert.js";
import type { AlertsResult } from "../../../viewer/client/client.js";
import { controlClient, isNoAnswer } from "../control-access.js";
import { asCount, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatAlerts } from "./alerts-output.js";

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .argument("[hosts...]", "only of these: names, lists or patterns")
      .addOption(new Option("--events <count>", "also print this many recent events").argParser(asCount).default(0)),
  examples: ["grate alerts", "grate alerts cn042 --events 20", "grate alerts --json --query 10.0.0.1:8662"],
  run: alerts,
};

type AlertsOptions = TerminalOptions & { readonly events: number };

/** @param hosts patterns; none: all alerts */
export async function alerts(hosts: readonly string[], options: AlertsOptions): Promise<void> {
  const answer = await ask(options, (client, signal) => client.alerts(options.events, undefined, signal));
  const result = { ...answer, events: await withAllDetails(answer.events, options) };
  const shown = hosts.length === 0 ? result : onlyOf(result, hostTest(hosts));
  printLines(formatAlerts(shown, systemClock.nowMs(), outputOptions(options)));
}

/** Arguments and output of commands are only for users who can read the control token. */
async function withAllDetails(events: readonly AlertEvent[], options: AlertsOptions): Promise<readonly AlertEvent[]> {
  if (events.length === 0) return events;
  try {
    const client = await controlClient(options);
    const answer = await client.read("/events", { limit: options.events }, eventsAnswerSchema);
    const details = new Map(answer?.events.map((event) => [event.sequence, event.details]));
    return events.map((event) => ({ ...event, details: details.get(event.sequence) ?? event.details }));
  } catch (error) {
    if (isNoAnswer(error)) return events;
    throw error;
  }
}

function onlyOf(result: AlertsResult, isWanted: (host: string) => boolean): AlertsResult {
  const isOfThem = ({ labels: { host } }: { readonly labels: AlertLabels }) => host !== undefined && isWanted(host);
  const alerts = result.alerts.filter(isOfThem);
  const ids = new Set(alerts.map(({ incident }) => incident));
  const incidents = result.incidents.filter(({ id }) => ids.has(id));
  const notes = result.notes.filter(({ host, incident }) => (host === "" ? ids.has(incident) : isWanted(host)));
  return { ...result, alerts, incidents, notes, events: result.events.filter(isOfThem), silences: [] };
}
