/** `grate status`: asks the control port if its token can be read, else the query port. */
import { Option } from "commander";
import { GrateError, messageOf, UsageError } from "../../../core/base/errors.js";
import { readReport } from "../../terminal/collector-report.js";
import { printable } from "../../terminal/printable.js";
import { controlClient, isNoAnswer } from "../control-access.js";
import { asDuration, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatStatus } from "./status-output.js";
import type { WaitOptions } from "./status-wait.js";

export const command: CommandDefinition = {
  define: (command) =>
    terminalOptions(command)
      .addOption(
        new Option(
          "--wait [service]",
          "print nothing, and wait until the service, by default the collector, is ready; exit with 1 if it is not ready in time",
        )
          .choices(["collector", "viewer"])
          .conflicts(["query", "json", "header"]),
      )
      .addOption(
        new Option("--timeout <duration>", "with --wait: how long to wait (default: 30s)").argParser(asDuration),
      )
      .option("--ignore-sources", "with --wait: the collector counts as ready even if none of its sources responds"),
  examples: [
    "grate status",
    "grate status --state /var/lib/grate --json",
    "grate status --query 10.0.0.1:8662",
    "grate status --wait                    after systemctl restart grate-collector",
    "grate status --wait viewer -c /etc/grate/grate.yaml --timeout 10s",
  ],
  run: status,
};

interface StatusOptions extends WaitOptions {
  readonly wait?: true | "collector" | "viewer";
}

/** Prints the collector's status, or waits for a service. */
export async function status(options: StatusOptions): Promise<void> {
  const { timeout, ignoreSources, control } = options;
  const wait = options.wait === true ? "collector" : options.wait;
  if (timeout !== undefined && wait === undefined) throw new UsageError("status: --timeout needs --wait");
  if (ignoreSources && wait !== "collector") throw new UsageError("status: --ignore-sources needs --wait collector");
  if (control && wait === "viewer") throw new UsageError("status: --control cannot be used with --wait viewer");
  if (wait !== undefined) {
    // Imported only when needed, because it loads the HTTP client and parts of the collector.
    const { waitUntilReady } = await import("./status-wait.js");
    return waitUntilReady(wait, options);
  }
  // The query port answers everybody, but omits the state directory and errors.
  const report =
    (await readReport(await controlClient(options)).catch((error) => noReport(error, options))) ??
    (await ask(options, (client, signal) => client.status(signal)));
  printLines(formatStatus(report, outputOptions(options)));
}

/** Another program may use the port, or the token may belong to another collector. */
function noReport(error: unknown, { state, query }: TerminalOptions): undefined {
  if (!isNoAnswer(error)) throw error;
  // The query port may belong to a different collector than this directory.
  if (state && !query) throw new GrateError(`no answer from the collector of ${state}: ${printable(messageOf(error))}`);
}
