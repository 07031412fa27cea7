/** `grate alerts`: lists active alerts and recent events. */

import { Option } from "commander";
import { systemClock } from "../../../core/base/clock.js";
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import { alertsResponse } from "../../../core/wire/query-port/json-responses.js";
import type { AlertsResult } from "../../../viewer/client/client.js";
import { createControlClient, isRequestFailure } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseCount } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatAlerts } from "./alerts-output.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .argument("[hosts...]", "only alerts for these hosts: names, lists or patterns")
      .addOption(new Option("--events <count>", "also print this many recent events").argParser(parseCount).default(0)),
  examples: ["grate alerts", "grate alerts cn042 --events 20", "grate alerts --json --query 10.0.0.1:8662"],
  run: listAlerts,
};

type AlertsOptions = TerminalOptions & { readonly events: number };

/**
 * Prints the active alerts and the requested number of recent events.
 * @param hosts host patterns; if empty, all alerts are shown
 */
export async function listAlerts(hosts: readonly string[], options: AlertsOptions): Promise<void> {
  const response = await withQueryClient(options, (client, signal) => client.alerts(options.events, undefined, signal));
  const result = { ...response, ...(await readAllDetails(options)) };
  const filteredResult = hosts.length === 0 ? result : filterByHost(result, compileHostPatterns(hosts));
  printLines(formatAlerts(filteredResult, systemClock.nowMs(), getOutputOptions(options)), options);
}

/**
 * Reads the alerts with what the query port withholds, such as recipients and the output of commands. Returns undefined
 * if the user cannot read the control token.
 */
async function readAllDetails(options: AlertsOptions): Promise<AlertsResult | undefined> {
  // With --query alone, the control port may belong to a different collector.
  if (options.query !== undefined && options.control === undefined && options.state === undefined) return undefined;
  try {
    const client = await createControlClient(options);
    return await client.read("/alerts", { events: options.events }, alertsResponse.schema);
  } catch (error) {
    if (isRequestFailure(error)) return undefined;
    throw error;
  }
}

function filterByHost(result: AlertsResult, isWanted: (host: string) => boolean): AlertsResult {
  const isMatch = ({ labels: { host } }: { readonly labels: AlertLabels }) => host !== undefined && isWanted(host);
  const matchingAlerts = result.alerts.filter(isMatch);
  const ids = new Set(matchingAlerts.map(({ incident }) => incident));
  const incidents = result.incidents.filter(({ id }) => ids.has(id));
  const notes = result.notes.filter(({ host, incident }) => (host === "" ? ids.has(incident) : isWanted(host)));
  return { ...result, alerts: matchingAlerts, incidents, notes, events: result.events.filter(isMatch), silences: [] };
}
