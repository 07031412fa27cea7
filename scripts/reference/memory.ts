/** The peak memory usage of the two services, depending on what clients request. */

import { readFileSync } from "node:fs";
import { collectorSchema } from "../../collector/config.js";
import { LIVE_BYTES_MAX } from "../../collector/serve/ganglia/documents.js";
import { DATA_REQUESTS_MAX } from "../../collector/serve/query-port/series-handlers.js";
import { RESPONSE_CHARS_MAX } from "../../collector/serve/query-port/write-incrementally.js";
import { SENDER_ROLE_COUNT } from "../../core/base/sender.js";
import { RESERVED_FRACTION } from "../../core/net/shared-bytes.js";
import { CELL_BYTES } from "../../core/promql/evaluate/budget.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { gangliaXmlSchema } from "../../sensors/config.js";
import { BYTES_MAX } from "../../storage/worker/worker-client.js";
import { CONCURRENT_RENDERS_MAX } from "../../viewer/http/images/routes.js";
import { CONCURRENT_REQUESTS_MAX } from "../../viewer/http/request-limiter.js";
import { CHANGE_BYTES_MAX, CONCURRENT_CHANGES_MAX } from "../../viewer/http/routes/people.js";
import { UNREAD_BYTES_MAX } from "../../viewer/http/unread.js";

const MIB = 2 ** 20;
/** Measured memory usage of an idle process, and of a process rendering the largest possible image. */
const IDLE_BYTES = 80 * MIB;
export const IMAGE_BYTES = 130 * MIB;

/** Memory for one query to the collector: the data that it reads and computes, and its response. */
export const QUERY_BYTES = DEFAULT_QUERY_LIMITS.samplesMax * CELL_BYTES + RESPONSE_CHARS_MAX;
/**
 * Memory for one request to the viewer. The collector's response is held as raw text, as parsed data and as the
 * outgoing response.
 */
export const REQUEST_BYTES = 4 * RESPONSE_CHARS_MAX;

const SOURCE = gangliaXmlSchema.parse({ name: "a", type: "ganglia-xml", address: "a:1" });
const { limits, "window-memory": windowBytes } = collectorSchema.parse({});

/** The slots that are reserved in addition to the shared ones. The query port has two roles. */
const RESERVED_SLOTS = SENDER_ROLE_COUNT - 1;
const QUERIES = DATA_REQUESTS_MAX + 1;
const CHANGES = CONCURRENT_CHANGES_MAX + RESERVED_SLOTS;
const REQUESTS = CONCURRENT_REQUESTS_MAX + RESERVED_SLOTS;

/** The memory budget of each service, in bytes. */
export const MEMORY = {
  "grate-collector.service": {
    "the program itself": IDLE_BYTES,
    // The memory per value does not depend on how the values are distributed across hosts; see limits.cells.
    "current values (`limits.cells`)": limits.cells * 50,
    "recent frames (`window-memory`)": windowBytes,
    "a source's response while it is being read (`size-limit`)": SOURCE["size-limit"],
    "samples waiting to be stored": BYTES_MAX,
    "responses being sent to clients": LIVE_BYTES_MAX * (1 + RESERVED_FRACTION),
    "the query process": IDLE_BYTES,
    "the query process's copy of current values and recent frames": limits.cells * 50 + windowBytes,
    [`${QUERIES} time series queries`]: QUERIES * QUERY_BYTES,
  },
  "grate-viewer.service": {
    "the program itself": IDLE_BYTES,
    [`${CONCURRENT_RENDERS_MAX} image being rendered`]: CONCURRENT_RENDERS_MAX * IMAGE_BYTES,
    "unread responses": UNREAD_BYTES_MAX * (1 + RESERVED_SLOTS * RESERVED_FRACTION),
    // Each change is held in memory three times: as raw bytes, as decoded text, and in the request forwarded to the
    // collector.
    [`${CHANGES} changes`]: CHANGES * 3 * CHANGE_BYTES_MAX,
    [`${REQUESTS} time series requests`]: REQUESTS * REQUEST_BYTES,
  },
} as const satisfies Record<string, Record<string, number>>;

/** Adds up the parts of a memory budget, in bytes. */
export function sumBytes(parts: Readonly<Record<string, number>>): number {
  return Object.values(parts).reduce((sum, bytes) => sum + bytes, 0);
}

/** Reads the MemoryMax setting of a systemd unit in deploy/, in bytes. */
export function readMemoryMax(unit: string): number {
  const [, size, letter] = /^MemoryMax=(\d+)([MG])$/m.exec(readFileSync(`deploy/${unit}`, "utf8")) ?? [];
  return Number(size) * (letter === "G" ? 1_024 : 1) * MIB;
}
