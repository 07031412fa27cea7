/** Lines of Grid Engine's accounting file: one for each job that ended, with fields separated by colons. */
import type { Job, JobState } from "../../../core/model/jobs/scheduler.js";
import { checkedName, type EntryReader, parseTimeMs, shownText } from "../entry-reader.js";

/** Positions of the fields that are used here. */
const QUEUE = 0;
const HOST = 1;
const OWNER = 3;
const NAME = 4;
const NUMBER = 5;
const SUBMITTED = 8;
const STARTED = 9;
const ENDED = 10;
const FAILED = 11;
const EXIT_STATUS = 12;
const PROJECT = 31;
const SLOTS = 34;
const TASK = 35;
const PARALLEL_TASK = 41;

/** As in Debian's packages, whose commands work without SGE_ROOT. */
const DEFAULT_ROOT = "/var/lib/gridengine";

export function accountingPath({
  SGE_ROOT = DEFAULT_ROOT,
  SGE_CELL = "default",
}: Readonly<Record<string, string>>): string {
  return `${SGE_ROOT}/${SGE_CELL}/common/accounting`;
}

/** @param text whole lines; # begins a comment */
export function parseAccounting(text: string, entries: EntryReader): Job[] {
  const lines = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return entries.all("accounting record", lines, parseLine);
}

function parseLine(line: string): Job | undefined {
  const fields = line.split(":");
  const field = (index: number) => fields[index] ?? "";
  if (fields.length <= TASK) throw new Error(`${fields.length} fields, expected more than ${TASK}`);
  // A part of a parallel job, such as "1.cn02", which may end long before the job.
  if (/^\d+\.[a-z]/i.test(field(PARALLEL_TASK))) return undefined;
  if (NOT_OVER.includes(field(FAILED))) return undefined;
  const task = field(TASK);
  const project = field(PROJECT);
  const exitCode = Number(field(EXIT_STATUS));
  return {
    id: checkedName("job", task === "0" ? field(NUMBER) : `${field(NUMBER)}.${task}`),
    name: shownText(field(NAME)),
    user: shownText(field(OWNER)),
    account: project === "NONE" ? "" : shownText(project),
    partition: shownText(field(QUEUE)),
    state: stateOf(field(FAILED), exitCode),
    nodes: [checkedName("node", field(HOST))],
    cores: Number(field(SLOTS)) || 1,
    gpus: 0,
    submitMs: timeOf(field(SUBMITTED)),
    startMs: timeOf(field(STARTED)),
    endMs: timeOf(field(ENDED)),
    limitMs: 0,
    ...(exitCode >= 0 && { exitCode }),
  };
}

/** Univa's versions write milliseconds. */
function timeOf(text: string): number {
  const timeMs = parseTimeMs(text);
  return timeMs > 1e14 ? timeMs / 1_000 : timeMs;
}

/**
 * States by the field `failed`. 21: the host was rebooted and has lost the job. 37: the scheduler enforced a limit, mostly of
 * time. 100: a signal; qdel, a limit and a crash look alike.
 */
const ENDS: Readonly<Record<string, JobState>> = Object.freeze({
  "21": "node-failed",
  "22": "cancelled",
  "37": "timed-out",
  "100": "ended",
});
/** Migrating or rescheduling: the job will run again. */
const NOT_OVER = ["24", "25"];

function stateOf(failed: string, exitStatus: number): JobState {
  return ENDS[failed] ?? (failed === "0" && exitStatus === 0 ? "completed" : "failed");
}
