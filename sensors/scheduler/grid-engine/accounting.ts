/** Parses Grid Engine's accounting file, which has one line of colon-separated fields for each job that has ended. */
import type { Job, JobState } from "../../../core/model/jobs/scheduler.js";
import { type EntryReader, parseTimeMs, toDisplayText, validateName } from "../entry-reader.js";

/** Positions of the fields that are used here. */
const QUEUE = 0;
const HOST = 1;
const OWNER = 3;
const NAME = 4;
const JOB_NUMBER = 5;
const SUBMITTED = 8;
const STARTED = 9;
const ENDED = 10;
const FAILED = 11;
const EXIT_STATUS = 12;
const PROJECT = 31;
const SLOTS = 34;
const TASK = 35;
const PARALLEL_TASK = 41;

/** Default Grid Engine root directory, as used by Debian's packages. Their commands do not require SGE_ROOT. */
const DEFAULT_ROOT = "/var/lib/gridengine";

/** Returns the path of the accounting file, given Grid Engine's environment variables. */
export function getAccountingPath({
  SGE_ROOT = DEFAULT_ROOT,
  SGE_CELL = "default",
}: Readonly<Record<string, string>>): string {
  return `${SGE_ROOT}/${SGE_CELL}/common/accounting`;
}

/**
 * Parses accounting records into finished jobs.
 * @param text complete lines; # begins a comment
 */
export function parseAccounting(text: string, entries: EntryReader): Job[] {
  const lines = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return entries.readAll("accounting record", lines, parseLine);
}

function parseLine(line: string): Job | undefined {
  const fields = line.split(":");
  const getField = (index: number) => fields[index] ?? "";
  if (fields.length <= TASK) throw new Error(`found ${fields.length} fields, expected more than ${TASK}`);
  // Skip a task of a parallel job, such as "1.cn02", which may end long before the job does.
  if (/^\d+\.[a-z]/i.test(getField(PARALLEL_TASK))) return undefined;
  if (RESTART_CODES.includes(getField(FAILED))) return undefined;
  const task = getField(TASK);
  const project = getField(PROJECT);
  const exitCode = Number(getField(EXIT_STATUS));
  return {
    id: validateName("job", task === "0" ? getField(JOB_NUMBER) : `${getField(JOB_NUMBER)}.${task}`),
    name: toDisplayText(getField(NAME)),
    user: toDisplayText(getField(OWNER)),
    account: project === "NONE" ? "" : toDisplayText(project),
    partition: toDisplayText(getField(QUEUE)),
    state: toJobState(getField(FAILED), exitCode),
    nodes: [validateName("node", getField(HOST))],
    cores: Number(getField(SLOTS)) || 1,
    gpus: 0,
    submitMs: parseTimestamp(getField(SUBMITTED)),
    startMs: parseTimestamp(getField(STARTED)),
    endMs: parseTimestamp(getField(ENDED)),
    limitMs: 0,
    ...(exitCode >= 0 && { exitCode }),
  };
}

/** Parses a timestamp in Unix seconds or, in Univa Grid Engine, milliseconds. */
function parseTimestamp(text: string): number {
  const timeMs = parseTimeMs(text);
  return timeMs > 1e14 ? timeMs / 1_000 : timeMs;
}

/**
 * Job states, keyed by the `failed` field. 21: the host was rebooted and lost the job. 37: the scheduler enforced a
 * limit, usually the time limit. 100: the job was killed by a signal, in which case qdel, a limit and a crash are
 * indistinguishable.
 */
const END_STATES: Readonly<Record<string, JobState>> = Object.freeze({
  "21": "node-failed",
  "22": "cancelled",
  "37": "timed-out",
  "100": "ended",
});
/** Codes for a job that is being migrated or rescheduled, and will therefore run again. */
const RESTART_CODES = ["24", "25"];

function toJobState(failed: string, exitStatus: number): JobState {
  return END_STATES[failed] ?? (failed === "0" && exitStatus === 0 ? "completed" : "failed");
}
