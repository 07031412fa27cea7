/** `grate silence` and `grate maintenance`: temporarily suppress notifications about matching alerts. */
import { type Command, Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { SEVERITIES } from "../../../core/model/alerts/alert.js";
import type { SilenceStatus } from "../../../core/model/alerts/incident.js";
import { CollectorRejected } from "../../../viewer/client/client.js";
import { withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatEnd, formatPreview, formatSilences, formatStart } from "../../terminal/silences.js";
import { requestChange, withControlClient } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseDurationArgument } from "../options.js";
import { getOutputOptions, printLines, printList, type TerminalOptions, withQueryClient } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) => addSilenceOptions(command),
  examples: [
    "grate silence 'node[01-40]' --for 2h --why 'BIOS update'",
    "grate silence --trigger swapping --cluster khab --for 1d --why 'known, being worked on'",
    "grate silence 'node[01-40]' --for 2h --why 'BIOS update' --dry-run",
    "grate silence                                          list silences",
    "grate silence --end s1-4f1c09a2",
  ],
  run: (hosts: string[], options: SilenceOptions) => runSilence("silence", hosts, options),
};

/** Adds the arguments and options that `grate silence` and `grate maintenance` share. */
export function addSilenceOptions(command: Command): Command {
  return addTerminalOptions(command)
    .argument("[host...]", "host names (as displayed) or host lists, such as node07 or node[01-04]")
    .addOption(createRepeatableOption("--cluster <name>", "only alerts in this cluster; * matches anything"))
    .addOption(createRepeatableOption("--trigger <name>", "only alerts from this trigger"))
    .addOption(createRepeatableOption("--label <name=value>", "only alerts with this label, such as rack=r3"))
    .addOption(new Option("--for <duration>", "how long to silence the alerts").argParser(parseDurationArgument))
    .option("--why <reason>", "the reason for silencing the alerts; shown to all users")
    .option("--dry-run", "only show what would match and which notifications would be suppressed")
    .option("--yes", "proceed even if a name matches nothing or the selection is unusually broad")
    .option("--end <id>", "cancel the silence or maintenance with this ID");
}

/** Creates an option that may be repeated. */
const createRepeatableOption = (flags: string, description: string) =>
  new Option(flags, description).argParser((value: string, previous: readonly string[] = []) => [...previous, value]);

export interface SilenceOptions extends TerminalOptions {
  readonly cluster?: readonly string[];
  readonly trigger?: readonly string[];
  readonly label?: readonly string[];
  /** Start time in epoch ms. Defaults to now. */
  readonly from?: number;
  /** Duration in ms. */
  readonly for?: number;
  readonly why?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  /** ID of the silence to cancel. */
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

/** Creates, previews, cancels or lists silences, depending on the options. */
export async function runSilence(
  kind: SilenceStatus["kind"],
  hosts: readonly string[],
  options: SilenceOptions,
): Promise<void> {
  if (options.end !== undefined) return cancelSilence(kind, options.end, options);
  const { cluster, trigger, label } = options;
  if (hosts.length === 0 && cluster === undefined && trigger === undefined && label === undefined) {
    if (options.for !== undefined) {
      throw new UsageError(`${kind}: at least one host, --cluster, --trigger or --label is required`);
    }
    return listSilences(options);
  }
  if (options.for === undefined) throw new UsageError(`${kind}: --for <duration> is required, for example --for 2h`);
  if (options.why === undefined) throw new UsageError(`${kind}: --why <reason> is required`);
  const body = {
    kind,
    hosts: hosts.length === 0 ? undefined : hosts,
    clusters: cluster,
    triggers: trigger,
    labels: label === undefined ? undefined : parseLabels(kind, label),
    fromMs: options.from,
    forMs: options.for,
    why: options.why,
    isConfirmed: options.yes === true,
  };
  const { json, width } = getOutputOptions(options);
  const nowMs = systemClock.nowMs();
  if (options.dryRun) {
    const preview = await requestChange(kind, options, "/silence/preview", body, previewSchema);
    printLines(
      json ? [printableJson(withTimes(preview))] : ["this would match:", ...formatPreview(preview, nowMs, width)],
    );
    return;
  }
  const created = await withControlClient(kind, options, ({ client, user }) =>
    client.change("/silence", user, body, silenceSchema).catch(rethrowWithAdvice),
  );
  const { id, what, fromMs, untilMs } = created.silence;
  // The collector replaces a start time in the past with the current time.
  const times = [...(fromMs === options.from ? [formatStart(fromMs, nowMs)] : []), formatEnd(untilMs, nowMs)];
  const header = `${kind === "silence" ? "silenced" : "maintenance"}: ${[printable(what), ...times].join(", ")}`;
  const footer = `to cancel it: grate ${kind} --end ${id}`;
  printLines(json ? [printableJson(withTimes(created))] : [header, ...formatPreview(created, nowMs, width), footer]);
}

function rethrowWithAdvice(error: unknown): never {
  if (!(error instanceof CollectorRejected) || error.code !== "unconfirmed") throw error;
  const { code, message } = error;
  const advice = "check with --dry-run, then confirm with --yes";
  throw new CollectorRejected(code, `nothing was silenced: ${message}; ${advice}`);
}

async function cancelSilence(kind: SilenceStatus["kind"], id: string, options: SilenceOptions): Promise<void> {
  const response = await requestChange(kind, options, "/silence/end", { id }, endedSchema);
  printLines([options.json ? printableJson(response) : `cancelled: ${printable(response.ended)}`]);
}

async function listSilences(options: SilenceOptions): Promise<void> {
  const { silences } = await withQueryClient(options, (client, signal) => client.alerts(0, undefined, signal));
  printList(silences, options, formatSilences, "nothing is silenced");
}

function parseLabels(kind: string, pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf("=");
      if (at < 1) throw new UsageError(`${kind}: --label ${printable(pair)}: expected NAME=VALUE, such as rack=r3`);
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}
