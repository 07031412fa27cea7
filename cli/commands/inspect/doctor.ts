/** `grate doctor`: where scheduler and Ganglia disagree, and problems of Grate itself. */
import { systemClock } from "../../../core/base/clock.js";
import { EXIT } from "../../../core/base/errors.js";
import { forgeryAnswerSchema } from "../../../core/control-port/forgery-response.js";
import { schedulerAnswerSchema } from "../../../core/control-port/scheduler-response.js";
import { disagreementsOf } from "../../../core/model/jobs/disagreements.js";
import { seenHosts } from "../../../viewer/client/seen-hosts.js";
import { readReport } from "../../terminal/collector-report.js";
import { askControl } from "../control-access.js";
import { type CommandDefinition, terminalOptions } from "../options.js";
import { ask, outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatDoctor, ownFindings } from "./doctor-output.js";

export const command: CommandDefinition = {
  details: "Exits with 0 if there are none.",
  define: terminalOptions,
  examples: [
    "grate doctor",
    "grate doctor --state /var/lib/grate    as a user other than the collector's",
    "grate doctor --json | jq -r '.disagreements[].what'",
  ],
  run: doctor,
};

/** @returns 0 if there are no findings @throws GrateError if the collector cannot be reached, which must not look healthy */
export async function doctor(options: TerminalOptions): Promise<number> {
  const examination = await askControl("doctor", options, async ({ client }) => {
    const report = await readReport(client);
    const { schedulers = [] } = (await client.read("/scheduler", {}, schedulerAnswerSchema)) ?? {};
    const hosts = schedulers.length === 0 ? [] : await ask(options, seenHosts);
    // Only a process on the collector's machine can read the token, so both share a clock.
    const disagreements = disagreementsOf(schedulers, hosts, systemClock.nowMs());
    const forgery = await client.read("/forgery", {}, forgeryAnswerSchema);
    return report && { report, schedulers, disagreements, forgery };
  });
  printLines(formatDoctor(examination, outputOptions(options)));
  const isWell = examination.disagreements.length + ownFindings(examination.report).length === 0;
  return isWell ? EXIT.ok : EXIT.runtime;
}
