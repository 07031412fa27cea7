import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { ReadShifts } from "./shifts.js";

/**
 * Creates a function that parses a calendar in a worker thread. Large or malicious calendars take seconds to parse and
 * must not delay alerts.
 * @param url location of the compiled worker.ts
 */
export function createThreadedReader(url = new URL("./duty/worker.js", import.meta.url)): ReadShifts {
  return async (...calendar) => {
    const worker = new Worker(url, { workerData: calendar, name: "grate duty" });
    const [shifts] = await once(worker, "message");
    return shifts;
  };
}
