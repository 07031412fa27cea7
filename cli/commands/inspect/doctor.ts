/** `grate doctor`: shows discrepancies between the scheduler and Ganglia, as well as problems with Grate itself. */
import { uptime } from "node:os";
import { readUnitProblems } from "../../../app/systemd/unit-problems.js";
import { systemClock } from "../../../core/base/clock.js";
import { EXIT } from "../../../core/base/errors.js";
import { forgeryResponseSchema } from "../../../core/control-port/forgery-response.js";
import { schedulerResponseSchema } from "../../../core/control-port/scheduler-response.js";
import { findDisagreements } from "../../../core/model/jobs/disagreements.js";
import { fetchSeenHosts } from "../../../viewer/client/seen-hosts.js";
import { readReport } from "../../terminal/collector-report.js";
import { withControlClient } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { getOutputOptions, printLines, type TerminalOptions, withQueryClient } from "../terminal.js";
import { findGrateProblems, formatDoctor } from "./doctor-output.js";

export const command: CommandDefinition = {
  details: "Exits with 0 if no problems are found.",
  define: addTerminalOptions,
  examples: [
    "grate doctor",
    "grate doctor --state /var/lib/grate    when not running as the collector's user",
    "grate doctor --json | jq -r '.disagreements[].what'",
  ],
  run: runDoctor,
};

/**
 * Checks the collector and prints the findings.
 * @returns 0 if there are no findings
 * @throws GrateError if the collector is unreachable, so that this is not mistaken for a healthy result
 */
export async function runDoctor(options: TerminalOptions): Promise<number> {
  const diagnosis = await withControlClient("doctor", options, async ({ client }) => {
    const report = await readReport(client);
    const { schedulers = [] } = (await client.read("/scheduler", {}, schedulerResponseSchema)) ?? {};
    const hosts = schedulers.length === 0 ? [] : await withQueryClient(options, fetchSeenHosts);
    // The local clock matches the collector's, because only a process on the same machine can read the token.
    const disagreements = findDisagreements(schedulers, hosts, systemClock.nowMs());
    const forgery = await client.read("/forgery", {}, forgeryResponseSchema);
    const unitProblems = await readUnitProblems(systemClock, uptime() * 1_000);
    return report && { report, schedulers, disagreements, forgery, unitProblems };
  });
  printLines(formatDoctor(diagnosis, getOutputOptions(options)), options);
  const isHealthy =
    [...diagnosis.disagreements, ...findGrateProblems(diagnosis.report), ...diagnosis.unitProblems].length === 0;
  return isHealthy ? EXIT.ok : EXIT.runtime;
}
