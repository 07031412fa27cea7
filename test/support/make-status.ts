import type { Status } from "../../core/wire/query-port/index.js";

/** Creates the status of a healthy collector, with default fields that can be overridden. */
export function makeStatus<T extends Partial<Status>>(fields: T) {
  const lists = { sources: [], clusters: [], stores: [], receivers: [] };
  return { version: "0.1.0", startedMs: 0, uptimeMs: 0, frame: 0, ...lists, faultCount: 0, noteCount: 0, ...fields };
}
