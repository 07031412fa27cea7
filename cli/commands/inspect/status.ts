/**
 * `grate status`: reads the status from the control port if the control token is readable, and from the query port
 * otherwise.
 */
import { Option } from "commander";
import { GrateError, getErrorMessage, UsageError } from "../../../core/base/errors.js";
import { readReport } from "../../terminal/collector-report.js";
import { printable } from "../../terminal/printable.js";
import { createControlClient, isRequestFailure } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseDurationArgument } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions, withQueryClient } from "../terminal.js";
import { formatStatus } from "./status-output.js";
import type { WaitOptions } from "./status-wait.js";

export const command: CommandDefinition = {
  define: (command) =>
    addTerminalOptions(command)
      .addOption(
        new Option(
          "--wait [service]",
          "wait silently until the service (default: collector) is ready; exit with 1 on timeout",
        )
          .choices(["collector", "viewer"])
          .conflicts(["query", "json", "header"]),
      )
      .addOption(
        new Option("--timeout <duration>", "with --wait: how long to wait (default: 30s)").argParser(
          parseDurationArgument,
        ),
      )
      .option("--ignore-sources", "with --wait: treat the collector as ready even if none of its sources responds"),
  examples: [
    "grate status",
    "grate status --state /var/lib/grate --json",
    "grate status --query 10.0.0.1:8662",
    "grate status --wait                    after systemctl restart grate-collector",
    "grate status --wait viewer -c /etc/grate/grate.yaml --timeout 10s",
  ],
  run: showStatus,
};

interface StatusOptions extends WaitOptions {
  readonly wait?: true | "collector" | "viewer";
}

/** Prints the collector's status, or waits for a service to become ready. */
export async function showStatus(options: StatusOptions): Promise<void> {
  const { timeout, ignoreSources, control } = options;
  const wait = options.wait === true ? "collector" : options.wait;
  if (timeout !== undefined && wait === undefined) throw new UsageError("status: --timeout requires --wait");
  if (ignoreSources && wait !== "collector") throw new UsageError("status: --ignore-sources requires --wait collector");
  if (control && wait === "viewer") throw new UsageError("status: --control cannot be used with --wait viewer");
  if (wait !== undefined) {
    // Import this module lazily, because it loads the HTTP client and parts of the collector.
    const { waitUntilReady } = await import("./status-wait.js");
    return waitUntilReady(wait, options);
  }
  // The query port is open to everyone, but its status omits the state directory and errors.
  const report =
    (await readReport(await createControlClient(options)).catch((error) => ignoreRequestFailure(error, options))) ??
    (await withQueryClient(options, (client, signal) => client.status(signal)));
  printLines(formatStatus(report, getOutputOptions(options)), options);
}

/**
 * Ignores a failed control request so that the caller can fall back to the query port. The request may fail because
 * another program is using the port or the token belongs to another collector.
 */
function ignoreRequestFailure(error: unknown, { state, query }: TerminalOptions): undefined {
  if (!isRequestFailure(error)) throw error;
  // Do not fall back to the query port. That port may belong to a collector with a different state directory.
  if (state && !query)
    throw new GrateError(`no response from the collector for ${state}: ${printable(getErrorMessage(error))}`);
}
