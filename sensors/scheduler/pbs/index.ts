import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { isEnded, type Job, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { EntryReader } from "../entry-reader.js";
import { createCommandRunner, createSchedulerEnvironment, type ReaderFactory } from "../reader.js";
import { parseOpenPbsJobs, parseOpenPbsNodes } from "./openpbs.js";
import { parseTorqueJobs, parseTorqueNodes } from "./torque.js";

interface Dialect {
  readonly nodes: readonly string[];
  readonly parseNodes: (text: string, entries: EntryReader) => SchedulerNode[];
  /**
   * The command that lists jobs. The -t option lists each subjob of an array separately, because subjobs run on
   * different nodes.
   */
  readonly jobs: readonly string[];
  readonly parseJobs: (text: string, entries: EntryReader) => Job[];
  /**
   * The command that looks up finished jobs. Job IDs are appended as arguments. Absent if the job list already includes
   * finished jobs.
   */
  readonly history?: readonly string[];
}

const DIALECTS: readonly Dialect[] = [
  {
    nodes: ["pbsnodes", "-a", "-F", "json"],
    parseNodes: parseOpenPbsNodes,
    jobs: ["qstat", "-t", "-f", "-F", "json"],
    parseJobs: parseOpenPbsJobs,
    history: ["qstat", "-x", "-f", "-F", "json"],
  },
  {
    nodes: ["pbsnodes", "-x"],
    parseNodes: parseTorqueNodes,
    jobs: ["qstat", "-t", "-x"],
    parseJobs: parseTorqueJobs,
  },
];

/** Matches the error that one dialect's commands print when given the other dialect's options. */
const WRONG_DIALECT_ERROR = /usage|option/i;

/**
 * Creates a reader for OpenPBS (PBS Professional) or Torque, whose commands have the same names. The dialect is
 * detected from the first response.
 */
export const createPbsReader: ReaderFactory = (config, { run, clock }) => {
  const runCommand = createCommandRunner(config, run, createSchedulerEnvironment([config], process.env));
  const findEnded = createEndedJobFinder(clock);
  let detected: Dialect | undefined;

  /**
   * Runs a command and parses its output.
   * @throws parse errors, prefixed with the command name
   */
  async function query<T>(argv: readonly string[], parse: (text: string) => T, signal: AbortSignal): Promise<T> {
    const text = await runCommand(argv, signal);
    try {
      return parse(text);
    } catch (error) {
      throw new Error(`${argv[0]}: ${getErrorMessage(error)}`);
    }
  }

  async function readNodes(
    entries: EntryReader,
    signal: AbortSignal,
  ): Promise<{ dialect: Dialect; nodes: SchedulerNode[] }> {
    const errors: string[] = [];
    for (const dialect of detected === undefined ? DIALECTS : [detected]) {
      try {
        const nodes = await query(dialect.nodes, (text) => dialect.parseNodes(text, entries), signal);
        detected = dialect;
        return { dialect, nodes };
      } catch (error) {
        errors.push(getErrorMessage(error));
        if (signal.aborted) break;
      }
    }
    throw new Error(errors.find((message) => !WRONG_DIALECT_ERROR.test(message)) ?? errors[0]);
  }

  return {
    async read(signal) {
      const entries = new EntryReader();
      const { dialect, nodes } = await readNodes(entries, signal);
      const { parseJobs, history } = dialect;
      const jobs = await query(dialect.jobs, (text) => parseJobs(text, entries), signal);
      const running = jobs.filter((job) => !isEnded(job)).map(({ id }) => id);
      const ended =
        history === undefined
          ? []
          : await findEnded(running, (ids) =>
              query([...history, ...ids], (text) => parseJobs(text, new EntryReader()), signal),
            );
      const { waiting, warning } = entries;
      return { nodes, jobs: [...jobs, ...ended.filter(isEnded)], waiting: waiting.all, warning };
    },
  };
};

/**
 * Maximum number of jobs per history query, because the server looks up each job separately. If more jobs end at once,
 * the rest are reported without an exit code.
 */
const JOBS_MAX = 200;
/**
 * How long to suspend history queries after a response that contains none of the requested jobs. Such a response
 * usually means that the server keeps no history.
 */
const PAUSE_MS = 10 * 60_000;

/** Looks up the given jobs and returns those that are still in the server's history. */
type QueryHistory = (ids: readonly string[]) => Promise<readonly Job[]>;

/**
 * Creates a function that determines how jobs ended once they are no longer listed. OpenPBS retains this information
 * for two weeks, and only if `job_history_enable` is set. The full history would be a hundred times as long as the list
 * of running jobs, so only the jobs that have just disappeared are queried.
 */
function createEndedJobFinder(clock: Clock) {
  let previous: ReadonlySet<string> = new Set();
  let pausedUntilMs = 0;
  /**
   * Returns the jobs that have ended since the last call.
   * @param running ids of all jobs that are running now
   */
  return async (running: readonly string[], runCommand: QueryHistory): Promise<readonly Job[]> => {
    const current = new Set(running);
    // An id is passed as a command argument, so it must not look like an option.
    const vanishedIds = [...previous].filter((id) => !current.has(id) && /^\d/.test(id)).slice(0, JOBS_MAX);
    previous = current;
    if (vanishedIds.length === 0 || clock.monotonicMs() < pausedUntilMs) return [];
    // Ignore failures; the only effect is that the jobs have no exit code.
    const ended = await runCommand(vanishedIds).catch((): readonly Job[] => []);
    if (ended.length === 0) pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
    return ended;
  };
}
