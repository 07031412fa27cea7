import type { ProcessJob, ProcessResult } from "../../../core/process/process-runner.js";
import { TestPrograms } from "../support/harness.js";

export const DRAIN = {
  run: ["/bin/drain", "{{host}}"],
  undo: ["/bin/resume", "{{host}}"],
  "only-if": ["/bin/is-ours", "{{host}}"],
};

/** A fake scheduler that drains and resumes nodes, and records who drained each node. */
export class Scheduler extends TestPrograms {
  readonly drained = new Map<string, "grate" | "eva">();
  /** The programs that should fail when run. */
  readonly failingPrograms = new Set<string>();

  override respond = ({ argv: [program = "", host = ""] }: ProcessJob): Partial<ProcessResult> => {
    if (this.failingPrograms.has(program)) return { exitCode: 1 };
    if (program === "/bin/is-ours") {
      const isDrainedByEva = this.drained.get(host) === "eva";
      return isDrainedByEva ? { exitCode: 1, stdout: `${host} is drained by eva\n` } : { exitCode: 0 };
    }
    if (program === "/bin/drain") this.drained.set(host, "grate");
    if (program === "/bin/resume") this.drained.delete(host);
    return {};
  };

  /** The command lines that were run, excluding only-if calls. */
  get executedCommands(): string[] {
    return this.started.map(({ argv }) => argv.join(" ")).filter((line) => !line.startsWith("/bin/is-ours"));
  }
}
