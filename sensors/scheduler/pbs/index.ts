/** Queries OpenPBS (PBS Professional) or Torque, whose commands have the same names. The first answer shows which one it is. */
import type { Clock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import { isEnded, type Job, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { EntryReader } from "../entry-reader.js";
import { askerOf, type MakeReader, schedulerEnvironment } from "../reader.js";
import { parseOpenPbsJobs, parseOpenPbsNodes } from "./openpbs.js";
import { parseTorqueJobs, parseTorqueNodes } from "./torque.js";

interface Dialect {
  readonly nodes: readonly string[];
  readonly parseNodes: (text: string, entries: EntryReader) => SchedulerNode[];
  /** -t: each job of an array, as they run on different nodes. */
  readonly jobs: readonly string[];
  readonly parseJobs: (text: string, entries: EntryReader) => Job[];
  /** Followed by ids; absent if the list of jobs includes those that ended. */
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

/** Printed by the commands of one for options of the other. */
const OTHER_DIALECT = /usage|option/i;

export const createPbsReader: MakeReader = (config, { run, clock }) => {
  const ask = askerOf(config, run, schedulerEnvironment([config], process.env));
  const endedSince = endedJobs(clock);
  let known: Dialect | undefined;

  /** @throws errors of parsing, after the name of the command */
  async function answerOf<T>(argv: readonly string[], parse: (text: string) => T, signal: AbortSignal): Promise<T> {
    const text = await ask(argv, signal);
    try {
      return parse(text);
    } catch (error) {
      throw new Error(`${argv[0]}: ${messageOf(error)}`);
    }
  }

  async function nodesOf(
    entries: EntryReader,
    signal: AbortSignal,
  ): Promise<{ dialect: Dialect; nodes: SchedulerNode[] }> {
    const faults: string[] = [];
    for (const dialect of known === undefined ? DIALECTS : [known]) {
      try {
        const nodes = await answerOf(dialect.nodes, (text) => dialect.parseNodes(text, entries), signal);
        known = dialect;
        return { dialect, nodes };
      } catch (error) {
        faults.push(messageOf(error));
        if (signal.aborted) break;
      }
    }
    throw new Error(faults.find((fault) => !OTHER_DIALECT.test(fault)) ?? faults[0]);
  }

  return {
    async read(signal) {
      const entries = new EntryReader();
      const { dialect, nodes } = await nodesOf(entries, signal);
      const { parseJobs, history } = dialect;
      const jobs = await answerOf(dialect.jobs, (text) => parseJobs(text, entries), signal);
      const running = jobs.filter((job) => !isEnded(job)).map(({ id }) => id);
      const ended =
        history === undefined
          ? []
          : await endedSince(running, (ids) =>
              answerOf([...history, ...ids], (text) => parseJobs(text, new EntryReader()), signal),
            );
      const { waiting, warning } = entries;
      return { nodes, jobs: [...jobs, ...ended.filter(isEnded)], waiting: waiting.all, warning };
    },
  };
};

/** The server looks up each job separately. If more end at once, the others have no exit code. */
const JOBS_MAX = 200;
/** After an answer without any of the jobs: there is no history, or asking again soon would not help. */
const PAUSE_MS = 10 * 60_000;

/** @returns those of the jobs that the server still knows */
type AskHistory = (ids: readonly string[]) => Promise<readonly Job[]>;

/**
 * Finds out how jobs ended that are no longer listed. OpenPBS keeps this only if `job_history_enable` is set, and for two
 * weeks. All of it would be a hundred times as long as the list of running jobs, so only the jobs that have just disappeared
 * are queried.
 */
function endedJobs(clock: Clock) {
  let before: ReadonlySet<string> = new Set();
  let pausedUntilMs = 0;
  /** @param running ids of all jobs that run now */
  return async (running: readonly string[], ask: AskHistory): Promise<readonly Job[]> => {
    const now = new Set(running);
    // An id is an argument of the command, and must not be an option.
    const gone = [...before].filter((id) => !now.has(id) && /^\d/.test(id)).slice(0, JOBS_MAX);
    before = now;
    if (gone.length === 0 || clock.monotonicMs() < pausedUntilMs) return [];
    // If this fails, the jobs only lack an exit code.
    const ended = await ask(gone).catch((): readonly Job[] => []);
    if (ended.length === 0) pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
    return ended;
  };
}
