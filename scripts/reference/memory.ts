/** How much memory the two services can need at the same time, depending on what clients request. */
import { readFileSync } from "node:fs";
import { collectorSchema } from "../../collector/config.js";
import { LIVE_BYTES_MAX } from "../../collector/serve/ganglia/documents.js";
import { QUESTIONS_AT_ONCE } from "../../collector/serve/query-port/series-handlers.js";
import { ANSWER_CHARS_MAX } from "../../collector/serve/query-port/write-in-turns.js";
import { CELL_BYTES } from "../../core/promql/evaluate/budget.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { gangliaXmlSchema } from "../../sensors/config.js";
import { BYTES_MAX } from "../../storage/worker/worker-client.js";
import { RENDERED_AT_ONCE } from "../../viewer/http/images/routes.js";
import { REQUESTS_AT_ONCE } from "../../viewer/http/request-limiter.js";
import { CHANGE_BYTES_MAX, CHANGES_AT_ONCE } from "../../viewer/http/routes/people.js";
import { UNREAD_BYTES_MAX } from "../../viewer/http/unread.js";

const MIB = 2 ** 20;
/** Measured: an idle process, and one that draws a picture of the largest size. */
const IDLE_BYTES = 80 * MIB;
export const PICTURE_BYTES = 130 * MIB;

/** One query to the collector: what it reads and calculates, and its answer. */
export const QUESTION_BYTES = DEFAULT_QUERY_LIMITS.samplesMax * CELL_BYTES + ANSWER_CHARS_MAX;
/** One request to the viewer: the collector's answer as text, parsed, and as it is sent. */
export const REQUEST_BYTES = 4 * ANSWER_CHARS_MAX;

const SOURCE = gangliaXmlSchema.parse({ name: "a", type: "ganglia-xml", address: "a:1" });
const { limits, "window-memory": windowBytes } = collectorSchema.parse({});

/** By service, in bytes. */
export const MEMORY = {
  "grate-collector.service": {
    "the program itself": IDLE_BYTES,
    // However many hosts they belong to, see limits.cells.
    "current values (`limits.cells`)": limits.cells * 50,
    "recent frames (`window-memory`)": windowBytes,
    "a source's answer while it is read (`size-limit`)": SOURCE["size-limit"],
    "samples waiting for a store": BYTES_MAX,
    "answers on their way to clients": LIVE_BYTES_MAX,
    "the process that answers queries": IDLE_BYTES,
    "its current values and its past": limits.cells * 50 + windowBytes,
    [`${QUESTIONS_AT_ONCE} questions for values over time`]: QUESTIONS_AT_ONCE * QUESTION_BYTES,
  },
  "grate-viewer.service": {
    "the program itself": IDLE_BYTES,
    [`${RENDERED_AT_ONCE} picture being drawn`]: RENDERED_AT_ONCE * PICTURE_BYTES,
    "answers that have not been read yet": UNREAD_BYTES_MAX,
    // As bytes, as text, and on their way to the collector.
    [`${CHANGES_AT_ONCE} changes`]: CHANGES_AT_ONCE * 3 * CHANGE_BYTES_MAX,
    [`${REQUESTS_AT_ONCE} requests for values over time`]: REQUESTS_AT_ONCE * REQUEST_BYTES,
  },
} as const satisfies Record<string, Record<string, number>>;

export function totalOf(parts: Readonly<Record<string, number>>): number {
  return Object.values(parts).reduce((sum, bytes) => sum + bytes, 0);
}

export function memoryMax(unit: string): number {
  const [, size, letter] = /^MemoryMax=(\d+)([MG])$/m.exec(readFileSync(`deploy/${unit}`, "utf8")) ?? [];
  return Number(size) * (letter === "G" ? 1_024 : 1) * MIB;
}
