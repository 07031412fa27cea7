/** `grate run`: previews the impact of a configured command and then runs the command on the given hosts. */
import { createInterface } from "node:readline/promises";
import { Option } from "commander";
import { z } from "zod";
import { sleep, systemClock } from "../../../core/base/clock.js";
import { EXIT, GrateError, UsageError } from "../../../core/base/errors.js";
import {
  manualCommandsSchema,
  type RunPreview,
  type RunStatus,
  runPreviewSchema,
  runSchema,
  runsSchema,
} from "../../../core/control-port/run-response.js";
import { pluralize, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { type ControlAccess, requestChange, withControlClient } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseDurationArgument } from "../options.js";
import { getOutputOptions, printLines, printNote, type TerminalOptions } from "../terminal.js";
import { formatCommands, formatResults, formatRunPreview, formatRuns } from "./run-output.js";

export const command: CommandDefinition = {
  details: "With no arguments, lists the commands and recent runs.",
  define: (command) =>
    addTerminalOptions(command)
      .argument("[command]", "a command that may be run manually (see the by-hand setting)")
      .argument("[host...]", "host names (as displayed) or host lists, such as node07 or node[01-04]")
      .option("--cluster <name>", "only hosts in this cluster")
      .option("--why <reason>", "the reason for the run; shown to all users and passed to the command")
      .addOption(
        new Option("--for <duration>", "undo the command after this duration").argParser(parseDurationArgument),
      )
      .option("--dry-run", "only show the affected hosts and the jobs running on them")
      .option("--yes", "skip the prompt to confirm the number of hosts")
      .addOption(
        new Option("--undo <run>", "undo a run and cancel any part that has not started yet").conflicts([
          "for",
          "why",
          "dryRun",
        ]),
      )
      .addOption(
        new Option(
          "--resume <command>",
          "resume a command that was suspended because it did not fix the problem, and release its hosts",
        ).conflicts(["cluster", "why", "for", "dryRun", "yes", "undo"]),
      ),
  examples: [
    "grate run                                              list commands and recent runs",
    "grate run drain 'node[01-04]' --why 'new firmware'",
    "grate run drain node07 --why 'fan is loud' --for 2d",
    "grate run reboot 'node*' --why 'new kernel' --dry-run",
    "grate run --undo r3-4f1c09a2",
    "grate run --resume drain                               grate status lists suspended commands",
  ],
  run,
};

interface RunOptions extends TerminalOptions {
  readonly cluster?: string;
  readonly why?: string;
  /** Duration in ms. */
  readonly for?: number;
  readonly dryRun?: true;
  readonly yes?: true;
  /** ID of the run to undo. */
  readonly undo?: string;
  /** Name of the suspended command to resume. */
  readonly resume?: string;
}

const POLL_INTERVAL_MS = 500;

/**
 * Runs a command on hosts, previews or undoes a run, resumes a command, or lists commands and runs. Returns the exit
 * code.
 */
export async function run(name: string | undefined, hosts: readonly string[], options: RunOptions): Promise<number> {
  const { undo, resume, why, cluster, for: forMs } = options;
  if (resume !== undefined) {
    if (name !== undefined)
      throw new UsageError("run: --resume takes only the name of a suspended command, and no hosts");
    return resumeCommand(resume, options);
  }
  if (undo !== undefined) {
    return withControlClient("run", options, async ({ client, user }) =>
      followRun({ client, user }, await client.change("/run/undo", user, { id: undo }, runSchema), options),
    );
  }
  if (name === undefined) return listCommandsAndRuns(options);
  if (hosts.length === 0) throw new UsageError("run: specify hosts after the command, such as 'node[01-04]'");
  if (why === undefined && options.dryRun !== true) throw new UsageError("run: --why <reason> is required");
  const body = { command: name, hosts, cluster, why, forMs };
  return withControlClient("run", options, async ({ client, user }) => {
    const preview = await client.change("/run/preview", user, body, runPreviewSchema);
    const output = getOutputOptions(options);
    if (options.dryRun === true) {
      const format = () => formatRunPreview(preview, systemClock.nowMs(), output);
      printLines(output.json ? [printableJson(withTimes(preview))] : format());
      printNote("nothing was run, so this does not show that the command works");
      return EXIT.ok;
    }
    const isConfirmed = !preview.mustConfirm || options.yes === true || (await confirm(name, preview, options));
    if (!isConfirmed) throw new GrateError("run: nothing was run");
    const confirmedHosts = preview.hosts.length || undefined;
    const startedRun = await client.change("/run", user, { ...body, confirmedHosts }, runSchema);
    return followRun({ client, user }, startedRun, options);
  });
}

/**
 * Shows the preview and asks the user to confirm by typing the number of hosts.
 * @throws GrateError if there is no terminal for the prompt
 */
async function confirm(name: string, preview: RunPreview, options: TerminalOptions): Promise<boolean> {
  const { length } = preview.hosts;
  for (const line of formatRunPreview(preview, systemClock.nowMs(), getOutputOptions(options))) printNote(line);
  if (length === 0) return true;
  if (process.stdin.isTTY !== true) {
    throw new GrateError(`run: ${name} would run on ${pluralize(length, "host")}; confirm with --yes`);
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return (await terminal.question(`Type ${length} to confirm running ${name}: `)).trim() === String(length);
  } finally {
    terminal.close();
  }
}

/** Waits for the result on each host, prints the results, and returns the exit code. */
async function followRun({ client }: ControlAccess, startedRun: RunStatus, options: TerminalOptions): Promise<number> {
  let latest = startedRun;
  while (latest.hosts.some(({ state }) => state === "waiting" || state === "running")) {
    await sleep(systemClock, POLL_INTERVAL_MS);
    const { runs = [] } = (await client.read("/runs", {}, runsSchema)) ?? {};
    latest = runs.find(({ id }) => id === startedRun.id) ?? latest;
  }
  if (options.json) printLines([printableJson(withTimes(latest))]);
  else {
    printLines(formatResults(latest.hosts));
    if (latest.canUndo) printNote(`to undo it: grate run --undo ${latest.id}`);
  }
  return latest.hosts.some(({ state }) => state === "failed" || state === "stopped") ? EXIT.runtime : EXIT.ok;
}

const resumedSchema = z.object({ command: z.string(), freed: z.string() });

/** Resumes a suspended command. This does not resume any nodes in the scheduler. */
async function resumeCommand(command: string, options: TerminalOptions): Promise<number> {
  const resumed = await requestChange("run", options, "/command/resume", { command }, resumedSchema);
  const freed = resumed.freed === "" ? "" : `; released: ${resumed.freed}`;
  printLines([options.json ? printableJson(resumed) : printable(`${resumed.command} may run again${freed}`)]);
  return EXIT.ok;
}

async function listCommandsAndRuns(options: TerminalOptions): Promise<number> {
  const [commands, { runs }] = await withControlClient("run", options, async ({ client }) => {
    const responses = await Promise.all([
      client.read("/commands", {}, manualCommandsSchema),
      client.read("/runs", {}, runsSchema),
    ]);
    const [available, recent] = responses;
    return available && recent && ([available, recent] as const);
  });
  const output = getOutputOptions(options);
  if (output.json) printLines([printableJson(withTimes({ ...commands, runs }))]);
  else if (commands.commands.length === 0)
    printLines(["no commands are configured for manual use (see the by-hand setting)"]);
  else printLines(formatCommands(commands, output), output);
  if (!output.json && runs.length > 0) printLines(["", ...formatRuns(runs, systemClock.nowMs(), output)], output);
  return EXIT.ok;
}
