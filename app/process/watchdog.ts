import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../core/base/log.js";
import type { SourceHealth } from "../../core/model/hosts/source.js";
import { openRequest } from "../../core/net/outgoing.js";
import type { TriggerHealth } from "../../triggers/alerting.js";

const INTERVAL_MS = 60_000;
export const RESPONSE_TIMEOUT_MS = 10_000;

export interface WatchdogOptions {
  /** Returns the currently configured URL, or undefined if the watchdog is disabled. */
  readonly url: () => string | undefined;
  readonly sources: () => readonly SourceHealth[];
  readonly triggers: () => Pick<TriggerHealth, "evaluations" | "receivers">;
  /** Requests the URL and resolves with the HTTP status code. */
  readonly call?: (url: string) => Promise<number>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Pings an external URL every minute while the collector is healthy, so that the external service can detect failures.
 */
export class Watchdog implements Component {
  readonly #options: WatchdogOptions;
  readonly #log: RateLimitedLog;
  #timer: Timer | undefined;
  #evaluations = 0;
  #failure = "";

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#log = createRateLimitedLog(options.logger, options.clock);
  }

  async start(): Promise<void> {
    this.#schedule();
  }

  async stop(): Promise<void> {
    this.#timer?.cancel();
  }

  /** Returns a message explaining why the last ping failed, or an empty list if it succeeded. */
  messages(): string[] {
    return this.#failure === "" || this.#options.url() === undefined ? [] : [`watchdog: ${this.#failure}`];
  }

  #schedule(): void {
    this.#timer = this.#options.clock.setTimer(() => {
      this.#schedule();
      void this.#check();
    }, INTERVAL_MS);
  }

  async #check(): Promise<void> {
    const { url: getUrl, call = get } = this.#options;
    const problem = this.#findProblem();
    const url = getUrl();
    if (url === undefined) return;
    if (problem !== "") {
      this.#log.warn("problem", { reason: problem }, "skipping the watchdog ping");
      return;
    }
    try {
      const status = await call(url);
      this.#failure = status >= 300 ? `the URL rejected the ping with HTTP status ${status}` : "";
      if (status >= 300) this.#log.warn("call", { status }, "the watchdog URL rejected the ping");
    } catch (error) {
      this.#failure = `cannot reach the URL: ${getErrorMessage(error)}`;
      this.#log.warn("call", { error: getErrorMessage(error) }, "cannot reach the watchdog URL");
    }
  }

  /** Describes the current problem, or returns "" if polling, evaluation and delivery are all working. */
  #findProblem(): string {
    const sources = this.#options.sources();
    const { evaluations, receivers } = this.#options.triggers();
    const isEvaluating = evaluations !== this.#evaluations;
    this.#evaluations = evaluations;
    if (sources.length > 0 && sources.every(({ state }) => state !== "ok")) return "no source is working";
    if (!isEvaluating) return "triggers are not being evaluated";
    const failingReceiver = receivers.find(({ message }) => message !== "");
    return failingReceiver === undefined ? "" : `receiver ${failingReceiver.receiver}: ${failingReceiver.message}`;
  }
}

async function get(url: string): Promise<number> {
  const request = openRequest(url, { agent: false, signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
  request.end();
  const [response] = (await once(request, "response")) as [IncomingMessage];
  // The response body is not needed.
  request.destroy();
  return response.statusCode ?? 0;
}
