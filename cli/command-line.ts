/** The commands of `grate`, and how they report errors and exit codes. */
import { Command, CommanderError } from "commander";
import { readVersion } from "../app/process/version.js";
import { ConfigError, EXIT, GrateError } from "../core/base/errors.js";
import { printableLines } from "../core/base/printable.js";
import type { CommandDefinition } from "./commands/options.js";

type Load = () => Promise<{ readonly command: CommandDefinition }>;

/** Commands are loaded on demand, so that `grate hosts` does not load what only `grate collector` needs. */
const COMMANDS: Readonly<Record<string, readonly [description: string, load: Load]>> = {
  start: [
    "Run a collector and a viewer for this machine, or for a configuration.",
    () => import("./commands/run/start.js"),
  ],
  adopt: [
    "Write a configuration for this machine's Ganglia, which is not changed.",
    () => import("./commands/set-up/adopt.js"),
  ],
  demo: [
    "Show all features on an emulated cluster with a day of history. Reads nothing from this machine and keeps nothing.",
    () => import("./commands/run/demo.js"),
  ],
  collector: [
    "Collect from all sources, store history, evaluate triggers, serve XML.",
    () => import("./commands/run/collector.js"),
  ],
  viewer: ["Serve the web pages of a collector.", () => import("./commands/run/viewer.js")],
  forget: ["Remove hosts that are out of service; their alerts end.", () => import("./commands/act/forget.js")],
  sensor: ["Measure this machine once and print the values.", () => import("./commands/set-up/sensor.js")],
  check: [
    "Validate a configuration; reports every error with file, line and column.",
    () => import("./commands/set-up/check.js"),
  ],
  "notify-test": [
    "Send a test notification to a receiver and show each step.",
    () => import("./commands/set-up/notify-test.js"),
  ],
  test: ["Run unit tests of Prometheus rules, written as for promtool.", () => import("./commands/set-up/test.js")],
  replay: [
    "Show what the triggers of a configuration or a rule file would have done, over stored history.",
    () => import("./commands/set-up/replay.js"),
  ],
  triggers: [
    "Show what triggers match now: their hosts, where they would fire, and metrics that nobody sends.",
    () => import("./commands/set-up/triggers.js"),
  ],
  hosts: ["List hosts with their load, CPU and memory.", () => import("./commands/inspect/hosts.js")],
  pick: [
    "Print the hosts with the most free cores, memory or GPUs right now.",
    () => import("./commands/free-host/pick.js"),
  ],
  ssh: [
    "Log in to the host that pick recommends, or run a command there.",
    () => import("./commands/free-host/ssh.js"),
  ],
  alerts: ["List active alerts and recent events.", () => import("./commands/inspect/alerts.js")],
  runbook: [
    "Print what to do about a built-in trigger; without a name, list the runbooks. Needs no collector.",
    () => import("./commands/inspect/runbook.js"),
  ],
  idle: ["List allocated hosts that are hardly used, with the cause.", () => import("./commands/inspect/idle.js")],
  explain: [
    "Show the state of a host: its jobs, how they use it, and its alerts.",
    () => import("./commands/inspect/explain.js"),
  ],
  why: [
    "Show what was different in a time range: servers, hosts and jobs, and what did not change.",
    () => import("./commands/inspect/why.js"),
  ],
  jobs: [
    "List jobs of the last day with their hosts, and how much of the CPUs they use.",
    () => import("./commands/inspect/jobs.js"),
  ],
  silence: [
    "Silence alerts for a time; without arguments, list the silences.",
    () => import("./commands/act/silence.js"),
  ],
  maintenance: [
    "Schedule maintenance, during which nobody is notified of problems on these hosts.",
    () => import("./commands/act/maintenance.js"),
  ],
  ack: ["Acknowledge an incident: no reminders are sent until it has cleared.", () => import("./commands/act/ack.js")],
  run: [
    "Run a command of the configuration on hosts, such as drain; without arguments, list commands and recent runs.",
    () => import("./commands/act/run.js"),
  ],
  note: [
    "Add a note to a host, a cluster, an incident or a point in time; without arguments, list the notes.",
    () => import("./commands/act/note.js"),
  ],
  duty: ["Show who is on duty now and next.", () => import("./commands/inspect/duty.js")],
  resume: [
    "Resume a command that was suspended because it did not help, and release its hosts.",
    () => import("./commands/act/resume.js"),
  ],
  "sign-in": ["Print a link that signs you in to the pages.", () => import("./commands/administer/sign-in.js")],
  token: ["Create, list and end tokens, with which scripts sign in.", () => import("./commands/administer/token.js")],
  audit: ["Show who changed what.", () => import("./commands/administer/audit.js")],
  query: ["Evaluate a PromQL expression, now or over time.", () => import("./commands/inspect/query.js")],
  status: [
    "Show the state of the collector: sources, clusters and storage.",
    () => import("./commands/inspect/status.js"),
  ],
  ready: ["Wait until the collector or the viewer is ready, for scripts.", () => import("./commands/inspect/ready.js")],
  doctor: [
    "Show where scheduler and Ganglia disagree, and problems with Grate itself. Exits with 0 if there are none.",
    () => import("./commands/inspect/doctor.js"),
  ],
  backup: [
    "Back up history and alert state to a directory, even while the collector is running.",
    () => import("./commands/administer/backup.js"),
  ],
  restore: [
    "Restore a backup into a state directory; existing files are kept under another name.",
    () => import("./commands/administer/restore.js"),
  ],
  rrd: ["Create, update and read RRD files, as rrdtool does.", () => import("./commands/administer/rrd.js")],
};

/** @returns the exit code when the command has ended; errors have been printed to stderr */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  let exitCode: number = EXIT.ok;
  const program = new Command("grate")
    .description("Cluster monitoring on top of Ganglia, or alone: triggers, history and a fast web view.")
    .version(readVersion(), "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void process.stdout.write(text),
      writeErr: (text) => void process.stderr.write(text),
      // Always one line: commander puts its suggestion on a second one.
      outputError: (text, write) =>
        write(
          `grate: ${text
            .trim()
            .replace(/^error: /, "")
            .replaceAll(/\s*\n\s*/g, " ")}\n`,
        ),
    })
    .hook("preSubcommand", async (_, given) => {
      const [, load] = COMMANDS[given.name()] as (typeof COMMANDS)[string];
      const { command } = await load();
      command.define(given);
      const examples = command.examples?.map((line) => `  ${line}\n`).join("");
      if (examples) given.addHelpText("after", `\nExamples:\n${examples}`);
      given.action(async (...values) => {
        exitCode = (await command.run(...(values as never[]))) ?? EXIT.ok;
      });
    });
  for (const [name, [description]] of Object.entries(COMMANDS)) program.command(name).description(description);
  // Commander's own "help NAME" would not load the command.
  const [first, name] = args;
  const words = first === "help" && name !== undefined ? [name, "--help"] : args;
  try {
    await program.parseAsync(words, { from: "user" });
    return exitCode;
  } catch (error) {
    return reported(error);
  }
}

/** @returns the exit code */
function reported(error: unknown): number {
  if (error instanceof CommanderError) {
    // Help or the version was requested.
    return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
  }
  if (error instanceof GrateError) {
    // Errors in a file begin with file and line, as compilers print them, so that editors can jump there.
    const message = printableLines(error.message);
    process.stderr.write(error instanceof ConfigError ? `${message}\n` : `grate: ${message}\n`);
    return error.exitCode;
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(`grate: internal error, please report it with the lines below\n${text}\n`);
  return EXIT.runtime;
}
