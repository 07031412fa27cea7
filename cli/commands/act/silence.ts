/** `grate silence` and `grate maintenance`: hold back notifications about matching alerts for a time. */
import { type Command, Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { SEVERITIES } from "../../../core/model/alerts/alert.js";
import type { SilenceStatus } from "../../../core/model/alerts/incident.js";
import { CollectorRejected } from "../../../viewer/client/client.js";
import { withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatBeginning, formatEnd, formatPreview, formatSilences } from "../../terminal/silences.js";
import { askControl, change } from "../control-access.js";
import { asDuration, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, printList, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) => silenceOptions(command),
  examples: [
    "grate silence 'node[01-40]' --for 2h --why 'BIOS update'",
    "grate silence --trigger swapping --cluster khab --for 1d --why 'known, being worked on'",
    "grate silence 'node[01-40]' --for 2h --why 'BIOS update' --dry-run",
    "grate silence                                          list them",
    "grate silence --end s1-4f1c09a2",
  ],
  run: (hosts: string[], options: SilenceOptions) => silence("silence", hosts, options),
};

/** Options of both commands. */
export function silenceOptions(command: Command): Command {
  return terminalOptions(command)
    .argument("[host...]", "names or lists as hosts are shown: node07, node[01-04]")
    .addOption(severalOption("--cluster <name>", "only alerts of this cluster; * matches anything"))
    .addOption(severalOption("--trigger <name>", "only alerts of this trigger"))
    .addOption(severalOption("--label <name=value>", "only alerts with this label, such as rack=r3"))
    .addOption(new Option("--for <duration>", "how long it lasts").argParser(asDuration))
    .option("--why <reason>", "shown to everybody")
    .option("--dry-run", "only show what it matches and which notifications it holds back")
    .option("--yes", "confirm names that match nothing, or more than usual")
    .option("--end <id>", "end it now");
}

/** An option that may be repeated. */
const severalOption = (flags: string, what: string) =>
  new Option(flags, what).argParser((value: string, before: readonly string[] = []) => [...before, value]);

export interface SilenceOptions extends TerminalOptions {
  readonly cluster?: readonly string[];
  readonly trigger?: readonly string[];
  readonly label?: readonly string[];
  /** Epoch ms; absent: now. */
  readonly from?: number;
  /** ms */
  readonly for?: number;
  readonly why?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  /** Id of the silence to end. */
  readonly end?: string;
}

const previewSchema = z.object({
  hosts: z.array(z.object({ cluster: z.string(), count: z.number(), hosts: z.string() })),
  alerts: z.array(z.object({ trigger: z.string(), severity: z.enum(SEVERITIES), place: z.string() })),
  held: z.array(z.object({ trigger: z.string(), place: z.string(), receiver: z.string(), atMs: z.number() })),
  others: z.array(
    z.object({
      id: z.string(),
      kind: z.enum(["silence", "maintenance"]),
      what: z.string(),
      by: z.string(),
      why: z.string(),
      fromMs: z.number(),
      untilMs: z.number(),
    }),
  ),
  doubt: z.string(),
});
const silenceSchema = previewSchema.extend({
  silence: z.object({ id: z.string(), what: z.string(), fromMs: z.number(), untilMs: z.number() }),
});
const endedSchema = z.object({ ended: z.string() });

export async function silence(
  kind: SilenceStatus["kind"],
  hosts: readonly string[],
  options: SilenceOptions,
): Promise<void> {
  if (options.end !== undefined) return end(kind, options.end, options);
  const { cluster, trigger, label } = options;
  if (hosts.length === 0 && cluster === undefined && trigger === undefined && label === undefined) {
    if (options.for !== undefined) {
      throw new UsageError(
        `${kind}: expected hosts, --cluster, --trigger or --label: a silence needs at least one of them`,
      );
    }
    return list(options);
  }
  if (options.for === undefined) throw new UsageError(`${kind}: expected --for with a duration such as 2h`);
  if (options.why === undefined) throw new UsageError(`${kind}: expected --why with a reason`);
  const body = {
    kind,
    hosts: hosts.length === 0 ? undefined : hosts,
    clusters: cluster,
    triggers: trigger,
    labels: label === undefined ? undefined : labelsOf(kind, label),
    fromMs: options.from,
    forMs: options.for,
    why: options.why,
    isConfirmed: options.yes === true,
  };
  const { json, width } = outputOptions(options);
  const nowMs = systemClock.nowMs();
  if (options.dryRun) {
    const preview = await change(kind, options, "/silence/preview", body, previewSchema);
    printLines(
      json ? [printableJson(withTimes(preview))] : ["it would match:", ...formatPreview(preview, nowMs, width)],
    );
    return;
  }
  const made = await askControl(kind, options, ({ client, user }) =>
    client.change("/silence", user, body, silenceSchema).catch(explainDoubt),
  );
  const { id, what, fromMs, untilMs } = made.silence;
  // The collector replaces a start time in the past with the current time.
  const times = [...(fromMs === options.from ? [formatBeginning(fromMs, nowMs)] : []), formatEnd(untilMs, nowMs)];
  const head = `${kind === "silence" ? "silenced" : "maintenance"}: ${[printable(what), ...times].join(", ")}`;
  const foot = `to end it earlier: grate ${kind} --end ${id}`;
  printLines(json ? [printableJson(withTimes(made))] : [head, ...formatPreview(made, nowMs, width), foot]);
}

function explainDoubt(error: unknown): never {
  if (!(error instanceof CollectorRejected) || error.code !== "unconfirmed") throw error;
  const { code, message } = error;
  const advice = "look with --dry-run, then confirm with --yes";
  throw new CollectorRejected(code, `nothing was silenced: ${message}; ${advice}`);
}

async function end(kind: SilenceStatus["kind"], id: string, options: SilenceOptions): Promise<void> {
  const answer = await change(kind, options, "/silence/end", { id }, endedSchema);
  printLines([options.json ? printableJson(answer) : `ended: ${printable(answer.ended)}`]);
}

async function list(options: SilenceOptions): Promise<void> {
  const { silences } = await ask(options, (client, signal) => client.alerts(0, undefined, signal));
  printList(silences, options, formatSilences, "nothing is silenced");
}

function labelsOf(kind: string, pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf("=");
      if (at < 1) throw new UsageError(`${kind}: --label ${printable(pair)}: expected NAME=VALUE, such as rack=r3`);
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}
