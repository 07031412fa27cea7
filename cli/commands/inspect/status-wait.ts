/** `grate status --wait`: waits for a service, for scripts and upgrades. */
import { once } from "node:events";
import { NO_SOURCE_WORKS } from "../../../collector/serve/control-port/readiness.js";
import { sleep, systemClock, withDeadline } from "../../../core/base/clock.js";
import { GrateError, messageOf } from "../../../core/base/errors.js";
import { formatAddress, reachable } from "../../../core/net/address.js";
import { openRequest } from "../../../core/net/outgoing.js";
import { readReport } from "../../terminal/collector-report.js";
import { controlClient } from "../control-access.js";
import type { TerminalOptions } from "../terminal.js";

export interface WaitOptions extends TerminalOptions {
  /** In ms. */
  readonly timeout?: number;
  readonly ignoreSources?: true;
}

const DEFAULT_TIMEOUT_MS = 30_000;
const RETRY_MS = 200;

/**
 * Waits until a service is ready, and prints nothing.
 * @throws GrateError with the last reason if the service is not ready in time
 */
export async function waitUntilReady(service: "collector" | "viewer", options: WaitOptions): Promise<void> {
  const { timeout: timeoutMs = DEFAULT_TIMEOUT_MS } = options;
  const check = service === "viewer" ? await viewerCheck(options.config) : () => checkCollector(options);
  const endMs = systemClock.monotonicMs() + timeoutMs;
  const leftMs = () => endMs - systemClock.monotonicMs();
  let reason = "it does not answer";
  while (leftMs() > 0) {
    try {
      return await withDeadline(systemClock, check(), leftMs(), () => new Error(reason));
    } catch (error) {
      reason = messageOf(error);
    }
    await sleep(systemClock, RETRY_MS);
  }
  throw new GrateError(`the ${service} is not ready after ${timeoutMs / 1_000} s: ${reason}`);
}

async function checkCollector(options: WaitOptions): Promise<void> {
  const { faults = ["its token cannot be read"] } = (await readReport(await controlClient(options))) ?? {};
  const relevant = faults.filter((fault) => !(options.ignoreSources && fault.startsWith(NO_SOURCE_WORKS)));
  if (relevant.length > 0) throw new Error(relevant.join("; "));
}

async function viewerCheck(file: string | undefined): Promise<() => Promise<void>> {
  const { loadConfiguration } = await import("../../../app/config/configuration.js");
  const listen = file === undefined ? { host: "127.0.0.1", port: 8660 } : loadConfiguration(file).config.viewer.listen;
  const url = `http://${formatAddress(reachable(listen))}/`;
  return async () => {
    const [response] = await once(openRequest(url, { method: "HEAD", agent: false }).end(), "response");
    response.resume();
    // A viewer that asks for a sign-in is ready too.
    if (response.statusCode >= 500) throw new Error(`${url} has status ${response.statusCode}`);
  };
}
