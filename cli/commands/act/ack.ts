/** `grate ack`: acknowledges an incident; alerts that join it later are still reported. */
import { Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { CollectorRejected } from "../../../viewer/client/client.js";
import { formatIncidents } from "../../terminal/incidents.js";
import { count } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatEnd } from "../../terminal/silences.js";
import { askControl } from "../control-access.js";
import { asDuration, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, printLines, printList, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .argument("[incident]", "its id, the beginning of it, or its trigger; without one, list the incidents")
      .option("--note <text>", "shown to everybody")
      .addOption(new Option("--for <duration>", "stop reminders only for this long").argParser(asDuration))
      .option("--replace", "take over from somebody else who has acknowledged it")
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
  /** ms; by default, a day for critical incidents, otherwise until the incident is over. */
  readonly for?: number;
  readonly replace?: true;
  readonly undo?: true;
}

const acknowledgedSchema = z.object({
  incident: z.object({
    /** Absent after it was withdrawn. */
    acknowledgement: z.object({ untilMs: z.number(), covered: z.number() }).optional(),
  }),
  joined: z.number().default(0),
});

export async function acknowledge(id: string | undefined, options: AcknowledgeOptions): Promise<void> {
  const { incidents } = await ask(options, (client, signal) => client.alerts(0, undefined, signal));
  const firing = incidents.filter((incident) => incident.firing > 0);
  if (id === undefined) return printList(firing, options, formatIncidents, "no incidents");
  const [, name = id, seen] = REFERENCE.exec(id) ?? [];
  const incident = find(firing, name);
  const { note, undo, replace } = options;
  const version = seen === undefined ? incident.version : Number(seen);
  const acknowledgedMs = replace && incident.acknowledgement?.atMs;
  const acknowledged = { incident: incident.id, version, note, forMs: options.for, acknowledgedMs };
  const [path, body] = undo ? ["/acknowledge/end", { incident: incident.id }] : ["/acknowledge", acknowledged];
  const answer = await askControl("ack", options, ({ client, user }) =>
    client.change(path, user, body, acknowledgedSchema).catch((error: unknown) => {
      if (!(error instanceof CollectorRejected) || !error.message.startsWith("acknowledged by")) throw error;
      const advice = 'take over with --replace, or add something with "grate note --incident"';
      throw new CollectorRejected(error.code, `${error.message}; ${advice}`);
    }),
  );
  const { acknowledgement } = answer.incident;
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
  const since = answer.joined;
  const what = since === 0 ? `${trigger} on ${place}` : `${count(covered, "alert")} of ${trigger}`;
  printLines([
    printable(`acknowledged: ${what}; no reminders are sent ${endOf(acknowledgement)}`),
    ...(since === 0 ? [] : [`not covered: ${count(since, "alert")} that fired since; "grate ack" lists them all`]),
  ]);
}

/** The incident's id, and the version that the user has seen. */
const REFERENCE = /^(.+):(\d{1,15})$/;

function endOf({ untilMs }: { readonly untilMs: number }): string {
  return untilMs === 0 ? "until it is over" : formatEnd(untilMs, systemClock.nowMs());
}

/** Finds an incident by its id, the beginning of it, or its trigger. */
function find(incidents: readonly IncidentStatus[], text: string): IncidentStatus {
  const exact = incidents.filter(({ id }) => id === text);
  const near =
    exact.length > 0 ? exact : incidents.filter(({ id, trigger }) => id.startsWith(text) || trigger === text);
  const [found, other] = near;
  if (found === undefined) {
    throw new GrateError(`ack: no incident ${printable(text)} is firing; "grate ack" lists them`);
  }
  if (other !== undefined) {
    const ids = near.map(({ id }) => id).join(", ");
    throw new GrateError(`ack: ${printable(text)} matches several incidents, expected one of ${printable(ids)}`);
  }
  return found;
}
