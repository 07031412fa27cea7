/** Fake commands and fixtures for tests of scheduler readers. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { RunProcess } from "../../../core/process/process-runner.js";
import { type SchedulerConfig, schedulerSchema } from "../../../sensors/scheduler/config.js";
import { SUCCESSFUL_EXIT } from "../../triggers/support/harness.js";

/** Reads a file from the fixtures directory as text. */
export const readFixture = (name: string) => readFileSync(join(import.meta.dirname, "fixtures", name), "utf8");

/** Parses a scheduler source named "batch" with the given keys. */
export const parseSchedulerConfig = (source: object): SchedulerConfig =>
  schedulerSchema.parse({ name: "batch", type: "scheduler", ...source });

/** A process runner that records commands and responds with scripted output. */
export class FakeCommands {
  /** The command lines that were run, such as "qstat -x". */
  readonly calls: string[] = [];
  readonly environments: Readonly<Record<string, string>>[] = [];
  /** Output by command line. An Error makes the command fail with its message. */
  responses: Readonly<Record<string, string | Error>> = {};

  readonly run: RunProcess = ({ argv, env }) => {
    const command = argv.join(" ");
    this.calls.push(command);
    this.environments.push(env);
    const response = this.responses[command] ?? new Error(`${argv[0]}: invalid option`);
    const failed = response instanceof Error;
    const result = failed ? { exitCode: 1, stderr: response.message, stdout: "" } : { stdout: response };
    return { result: Promise.resolve({ ...SUCCESSFUL_EXIT, ...result }), terminate: () => {} };
  };
}
