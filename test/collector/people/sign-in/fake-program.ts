import type { ProcessJob, ProcessResult, RunProcess } from "../../../../core/process/process-runner.js";

export type Outcome = Partial<ProcessResult> | "hangs";

const SUCCESS_RESULT: ProcessResult = {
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

/**
 * Creates a fake program that records its invocations and produces the output that the test specifies.
 * @param outcome called for each invocation
 */
export function createFakeProgram(outcome: (job: ProcessJob) => Outcome): { run: RunProcess; jobs: ProcessJob[] } {
  const jobs: ProcessJob[] = [];
  const run: RunProcess = (job) => {
    jobs.push(job);
    const behavior = outcome(job);
    const result =
      behavior === "hangs" ? new Promise<ProcessResult>(() => {}) : Promise.resolve({ ...SUCCESS_RESULT, ...behavior });
    return { result, terminate: () => {} };
  };
  return { run, jobs };
}
