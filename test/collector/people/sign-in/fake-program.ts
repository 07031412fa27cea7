/** A program that prints what a test wants. */
import type { ProcessJob, ProcessResult, RunProcess } from "../../../../core/process/process-runner.js";

export type Outcome = Partial<ProcessResult> | "hangs";

const DONE: ProcessResult = {
  exitCode: 0,
  signal: undefined,
  error: "",
  timedOut: false,
  stopped: false,
  durationMs: 1,
  stdout: "",
  isCut: false,
  stderr: "",
};

/** @param outcome called for each start */
export function fakeProgram(outcome: (job: ProcessJob) => Outcome): { run: RunProcess; jobs: ProcessJob[] } {
  const jobs: ProcessJob[] = [];
  const run: RunProcess = (job) => {
    jobs.push(job);
    const given = outcome(job);
    const result = given === "hangs" ? new Promise<ProcessResult>(() => {}) : Promise.resolve({ ...DONE, ...given });
    return { result, terminate: () => {} };
  };
  return { run, jobs };
}
