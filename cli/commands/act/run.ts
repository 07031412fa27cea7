/** `grate run`: runs a command of the configuration on hosts, after showing what it would affect. */
import { createInterface } from "node:readline/promises";
import { Option } from "commander";
import { z } from "zod";
import { sleep, systemClock } from "../../../core/base/clock.js";
import { EXIT, GrateError, UsageError } from "../../../core/base/errors.js";
import {
  handCommandsSchema,
  type RunPreview,
  type RunStatus,
  runPreviewSchema,
  runSchema,
  runsSchema,
} from "../../../core/control-port/run-response.js";
import { count, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { askControl, type ControlAccess, change } from "../control-access.js";
import { asDuration, type CommandDefinition, terminalOptions } from "../options.js";
import { note, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatCommands, formatResults, formatRunPreview, formatRuns } from "./run-output.js";

export const command: CommandDefinition = {
  details: "Without arguments, it lists the commands and recent runs.",
  define: (command) =>
    terminalOptions(command)
      .argument("[command]", "one that has by-hand in the configuration")
      .argument("[host...]", "names or lists as hosts are shown: node07, node[01-04]")
      .option("--cluster <name>", "only hosts of this cluster")
      .option("--why <reason>", "shown to everybody, and passed to the command")
      .addOption(new Option("--for <duration>", "undo it after this time").argParser(asDuration))
      .option("--dry-run", "only show the hosts, and the jobs that are running there")
      .option("--yes", "confirm the number of hosts")
      .addOption(
        new Option("--undo <run>", "undo a run, and stop what has not started yet").conflicts(["for", "why", "dryRun"]),
      )
      .addOption(
        new Option(
          "--resume <command>",
          "resume a command that was suspended because it did not help, and release its hosts",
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
  /** ms */
  readonly for?: number;
  readonly dryRun?: true;
  readonly yes?: true;
  /** Id of a run. */
  readonly undo?: string;
  /** Name of a suspended command. */
  readonly resume?: string;
}

const CHECK_EVERY_MS = 500;

export async function run(name: string | undefined, hosts: readonly string[], options: RunOptions): Promise<number> {
  const { undo, resume, why, cluster, for: forMs } = options;
  if (resume !== undefined) {
    if (name !== undefined)
      throw new UsageError("run: --resume takes only the name of a suspended command, and no hosts");
    return resumeCommand(resume, options);
  }
  if (undo !== undefined) {
    return askControl("run", options, async ({ client, user }) =>
      follow({ client, user }, await client.change("/run/undo", user, { id: undo }, runSchema), options),
    );
  }
  if (name === undefined) return list(options);
  if (hosts.length === 0) throw new UsageError("run: expected hosts after the command, such as 'node[01-04]'");
  if (why === undefined && options.dryRun !== true) throw new UsageError("run: expected --why with a reason");
  const body = { command: name, hosts, cluster, why, forMs };
  return askControl("run", options, async ({ client, user }) => {
    const preview = await client.change("/run/preview", user, body, runPreviewSchema);
    const output = outputOptions(options);
    if (options.dryRun === true) {
      const lines = () => formatRunPreview(preview, systemClock.nowMs(), output);
      printLines(output.json ? [printableJson(withTimes(preview))] : lines());
      return EXIT.ok;
    }
    const isConfirmed = !preview.mustConfirm || options.yes === true || (await confirm(name, preview, options));
    if (!isConfirmed) throw new GrateError("run: nothing was run");
    const confirmedHosts = preview.hosts.length || undefined;
    const started = await client.change("/run", user, { ...body, confirmedHosts }, runSchema);
    return follow({ client, user }, started, options);
  });
}

/** @throws GrateError if there is no terminal to ask on */
async function confirm(name: string, preview: RunPreview, options: TerminalOptions): Promise<boolean> {
  const { length } = preview.hosts;
  for (const line of formatRunPreview(preview, systemClock.nowMs(), outputOptions(options))) note(line);
  if (length === 0) return true;
  if (process.stdin.isTTY !== true) {
    throw new GrateError(`run: ${name} would run on ${count(length, "host")}; confirm that with --yes`);
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return (await terminal.question(`Type ${length} to run ${name} there: `)).trim() === String(length);
  } finally {
    terminal.close();
  }
}

/** Waits for the result on each host. @returns the exit code */
async function follow({ client }: ControlAccess, started: RunStatus, options: TerminalOptions): Promise<number> {
  let found = started;
  while (found.hosts.some(({ state }) => state === "waiting" || state === "running")) {
    await sleep(systemClock, CHECK_EVERY_MS);
    const { runs = [] } = (await client.read("/runs", {}, runsSchema)) ?? {};
    found = runs.find(({ id }) => id === started.id) ?? found;
  }
  if (options.json) printLines([printableJson(withTimes(found))]);
  else {
    printLines(formatResults(found.hosts));
    if (found.canUndo) note(`to undo it: grate run --undo ${found.id}`);
  }
  return found.hosts.some(({ state }) => state === "failed" || state === "stopped") ? EXIT.runtime : EXIT.ok;
}

const resumedSchema = z.object({ command: z.string(), freed: z.string() });

/** Lets a suspended command run again. It does not resume any node in the scheduler. */
async function resumeCommand(command: string, options: TerminalOptions): Promise<number> {
  const resumed = await change("run", options, "/command/resume", { command }, resumedSchema);
  const freed = resumed.freed === "" ? "" : `; no longer in use: ${resumed.freed}`;
  printLines([options.json ? printableJson(resumed) : printable(`${resumed.command} may run again${freed}`)]);
  return EXIT.ok;
}

async function list(options: TerminalOptions): Promise<number> {
  const [commands, { runs }] = await askControl("run", options, async ({ client }) => {
    const found = await Promise.all([
      client.read("/commands", {}, handCommandsSchema),
      client.read("/runs", {}, runsSchema),
    ]);
    const [known, recent] = found;
    return known && recent && ([known, recent] as const);
  });
  const output = outputOptions(options);
  if (output.json) printLines([printableJson(withTimes({ ...commands, runs }))]);
  else if (commands.commands.length === 0) printLines(["no command has by-hand in the configuration"]);
  else printLines(formatCommands(commands, output));
  if (!output.json && runs.length > 0) printLines(["", ...formatRuns(runs, systemClock.nowMs(), output)]);
  return EXIT.ok;
}
