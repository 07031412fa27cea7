/** `grate ack`: acknowledges an incident. Alerts that join the incident later still cause notifications. */
import { Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { CollectorRejected } from "../../../viewer/client/client.js";
import { formatIncidents } from "../../terminal/incidents.js";
import { pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatEnd } from "../../terminal/silences.js";
import { withControlClient } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseDurationArgument } from "../options.js";
import { printLines, printList, type TerminalOptions, withQueryClient } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .argument("[incident]", "incident ID, ID prefix or trigger name; omit to list incidents")
      .option("--note <text>", "a note that is visible to all users")
      .addOption(
        new Option("--for <duration>", "pause reminders for this duration only").argParser(parseDurationArgument),
      )
      .option("--replace", "take over an incident that another user has acknowledged")
      .option("--undo", "withdraw the acknowledgement"),
  examples: [
    "grate ack                                              list the incidents",
    "grate ack 7-4f1c09a2 --note 'fan ordered'",
    "grate ack cpu-too-hot --for 3d",
    "grate ack 7-4f1c09a2 --undo",
  ],
  run: acknowledge,
};

export interface AcknowledgeOptions extends TerminalOptions {
  readonly note?: string;
  /**
   * Duration in ms. Defaults to one day for critical incidents; other incidents stay acknowledged until they are
   * resolved.
   */
  readonly for?: number;
  readonly replace?: true;
  readonly undo?: true;
}

const acknowledgedSchema = z.object({
  incident: z.object({
    /** Absent once the acknowledgement has been withdrawn. */
    acknowledgement: z.object({ untilMs: z.number(), covered: z.number() }).optional(),
  }),
  joined: z.number().default(0),
});

/** Acknowledges an incident or withdraws the acknowledgement. If no ID is given, lists the firing incidents. */
export async function acknowledge(id: string | undefined, options: AcknowledgeOptions): Promise<void> {
  const { incidents } = await withQueryClient(options, (client, signal) => client.alerts(0, undefined, signal));
  const firing = incidents.filter((incident) => incident.firing > 0);
  if (id === undefined) return printList(firing, options, formatIncidents, "no incidents");
  const [, name = id, seenVersion] = REFERENCE_PATTERN.exec(id) ?? [];
  const incident = findIncident(firing, name);
  const { note, undo, replace } = options;
  const version = seenVersion === undefined ? incident.version : Number(seenVersion);
  const acknowledgedMs = replace && incident.acknowledgement?.atMs;
  const request = { incident: incident.id, version, note, forMs: options.for, acknowledgedMs };
  const [path, body] = undo ? ["/acknowledge/end", { incident: incident.id }] : ["/acknowledge", request];
  const response = await withControlClient("ack", options, ({ client, user }) =>
    client.change(path, user, body, acknowledgedSchema).catch((error: unknown) => {
      if (!(error instanceof CollectorRejected) || !error.message.startsWith("acknowledged by")) throw error;
      const advice = 'take over with --replace, or add a note with "grate note --incident"';
      throw new CollectorRejected(error.code, `${error.message}; ${advice}`);
    }),
  );
  const { acknowledgement } = response.incident;
  const { trigger, place } = incident;
  if (options.json) {
    printLines([
      printableJson({ incident: incident.id, acknowledged: undo !== true, covered: acknowledgement?.covered ?? 0 }),
    ]);
    return;
  }
  if (acknowledgement === undefined) {
    printLines([printable(`no longer acknowledged: ${trigger} on ${place}`)]);
    return;
  }
  const { covered } = acknowledgement;
  const joinedCount = response.joined;
  const subject = joinedCount === 0 ? `${trigger} on ${place}` : `${pluralize(covered, "alert")} of ${trigger}`;
  printLines([
    printable(`acknowledged: ${subject}; no reminders will be sent ${formatExpiry(acknowledgement)}`),
    ...(joinedCount === 0
      ? []
      : [`not covered: ${pluralize(joinedCount, "alert")} that fired in the meantime; "grate ack" lists them all`]),
  ]);
}

/** Matches an incident reference of the form ID:VERSION, where VERSION is the incident version shown to the user. */
const REFERENCE_PATTERN = /^(.+):(\d{1,15})$/;

function formatExpiry({ untilMs }: { readonly untilMs: number }): string {
  return untilMs === 0 ? "until it is resolved" : formatEnd(untilMs, systemClock.nowMs());
}

/** Finds an incident by ID, ID prefix or trigger name. */
function findIncident(incidents: readonly IncidentStatus[], text: string): IncidentStatus {
  const exact = incidents.filter(({ id }) => id === text);
  const matches =
    exact.length > 0 ? exact : incidents.filter(({ id, trigger }) => id.startsWith(text) || trigger === text);
  const [found, other] = matches;
  if (found === undefined) {
    throw new GrateError(`ack: no incident ${printable(text)} is firing; "grate ack" lists them`);
  }
  if (other !== undefined) {
    const ids = matches.map(({ id }) => id).join(", ");
    throw new GrateError(`ack: ${printable(text)} matches multiple incidents; specify one of ${printable(ids)}`);
  }
  return found;
}
