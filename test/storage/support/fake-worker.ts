import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Writes a worker module that runs the given script, and returns its URL. Tests use it to simulate a worker that dies,
 * hangs or sends invalid messages.
 * @param script JavaScript that may use `post(message)`, `on((id, request) => ...)` and `workerData`. `post(opened)`
 *   reports that the store is open.
 */
export function createFakeWorker(directory: string, name: string, script: string): URL {
  const file = join(directory, `${name}.mjs`);
  const head = `
    import { parentPort, workerData } from "node:worker_threads";
    const post = (message) => parentPort.postMessage(message);
    const on = (handler) => parentPort.on("message", ({ id, request }) => handler(id, request));
    const opened = { kind: "opened", traits: { name: "made", resolutionMs: 0, exact: true, text: true, visibilityDelayMs: 0 } };
  `;
  writeFileSync(file, head + script);
  return pathToFileURL(file);
}
