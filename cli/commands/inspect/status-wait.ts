/** `grate status --wait`: waits for a service to become ready. Intended for scripts and upgrades. */

import { once } from "node:events";
import { NO_WORKING_SOURCE } from "../../../collector/serve/control-port/readiness.js";
import { sleep, systemClock, withDeadline } from "../../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../../core/base/errors.js";
import { formatAddress, toConnectAddress } from "../../../core/net/address.js";
import { openRequest } from "../../../core/net/outgoing.js";
import { findImpostorAtUrl } from "../../../core/net/port-owner.js";
import { readReport } from "../../terminal/collector-report.js";
import { createControlClient } from "../control-access.js";
import type { TerminalOptions } from "../terminal.js";

export interface WaitOptions extends TerminalOptions {
  /** Timeout in ms. */
  readonly timeout?: number;
  readonly ignoreSources?: true;
}

const DEFAULT_TIMEOUT_MS = 30_000;
const RETRY_MS = 200;

/**
 * Waits silently until a service is ready.
 * @throws GrateError with the most recent failure reason if the service is not ready in time
 */
export async function waitUntilReady(service: "collector" | "viewer", options: WaitOptions): Promise<void> {
  const { timeout: timeoutMs = DEFAULT_TIMEOUT_MS } = options;
  const check = service === "viewer" ? await createViewerCheck(options.config) : () => checkCollector(options);
  const endMs = systemClock.monotonicMs() + timeoutMs;
  const getRemainingMs = () => endMs - systemClock.monotonicMs();
  let reason = "it is not responding";
  while (getRemainingMs() > 0) {
    try {
      return await withDeadline(systemClock, check(), getRemainingMs(), () => new Error(reason));
    } catch (error) {
      reason = getErrorMessage(error);
    }
    await sleep(systemClock, RETRY_MS);
  }
  throw new GrateError(`the ${service} is not ready after ${timeoutMs / 1_000} s: ${reason}`);
}

async function checkCollector(options: WaitOptions): Promise<void> {
  const { faults = ["the control token cannot be read"] } =
    (await readReport(await createControlClient(options))) ?? {};
  const blockingProblems = faults.filter(
    (problem) => !(options.ignoreSources && problem.startsWith(NO_WORKING_SOURCE)),
  );
  if (blockingProblems.length > 0) throw new Error(blockingProblems.join("; "));
}

async function createViewerCheck(file: string | undefined): Promise<() => Promise<void>> {
  const { loadConfiguration } = await import("../../../app/config/configuration.js");
  const listen =
    file === undefined
      ? { host: "127.0.0.1", port: 8660 }
      : loadConfiguration(file, { skipsUnusableTriggerFiles: true }).config.viewer.listen;
  const url = `http://${formatAddress(toConnectAddress(listen))}/`;
  return async () => {
    const problem = findImpostorAtUrl(url);
    if (problem !== undefined) throw new Error(problem);
    const [response] = await once(openRequest(url, { method: "HEAD", agent: false }).end(), "response");
    response.resume();
    // Any status below 500 counts as ready, because the viewer may require sign-in.
    if (response.statusCode >= 500) throw new Error(`${url} responded with status ${response.statusCode}`);
  };
}
