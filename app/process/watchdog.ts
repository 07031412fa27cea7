/** Calls an external address every minute while everything works, so that failures are noticed there. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../core/base/log.js";
import type { SourceHealth } from "../../core/model/hosts/source.js";
import { openRequest } from "../../core/net/outgoing.js";
import type { TriggerHealth } from "../../triggers/alerting.js";

const EVERY_MS = 60_000;
export const ANSWER_LIMIT_MS = 10_000;

export interface WatchdogOptions {
  /** The address as currently configured; undefined disables the calls. */
  readonly url: () => string | undefined;
  readonly sources: () => readonly SourceHealth[];
  readonly triggers: () => Pick<TriggerHealth, "evaluations" | "receivers">;
  /** Resolves with the HTTP status. */
  readonly call?: (url: string) => Promise<number>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class Watchdog implements Component {
  readonly #options: WatchdogOptions;
  readonly #log: RateLimitedLog;
  #timer: Timer | undefined;
  #evaluations = 0;

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#log = rateLimited(options.logger, options.clock);
  }

  async start(): Promise<void> {
    this.#schedule();
  }

  async stop(): Promise<void> {
    this.#timer?.cancel();
  }

  #schedule(): void {
    this.#timer = this.#options.clock.setTimer(() => {
      this.#schedule();
      void this.#check();
    }, EVERY_MS);
  }

  async #check(): Promise<void> {
    const { url: urlOf, call = get } = this.#options;
    const fault = this.#fault();
    const url = urlOf();
    if (url === undefined) return;
    if (fault !== "") {
      this.#log.warn("fault", { reason: fault }, "the watchdog is not called");
      return;
    }
    try {
      const status = await call(url);
      if (status >= 300) this.#log.warn("call", { status }, "the watchdog's address rejects the call");
    } catch (error) {
      this.#log.warn("call", { error: messageOf(error) }, "the watchdog's address cannot be reached");
    }
  }

  /** "" while polling, evaluation and delivery work. */
  #fault(): string {
    const sources = this.#options.sources();
    const { evaluations, receivers } = this.#options.triggers();
    const isEvaluating = evaluations !== this.#evaluations;
    this.#evaluations = evaluations;
    if (sources.length > 0 && sources.every(({ state }) => state !== "ok")) return "no source works";
    if (!isEvaluating) return "triggers are not evaluated";
    const stuck = receivers.find(({ message }) => message !== "");
    return stuck === undefined ? "" : `receiver ${stuck.receiver}: ${stuck.message}`;
  }
}

async function get(url: string): Promise<number> {
  const request = openRequest(url, { agent: false, signal: AbortSignal.timeout(ANSWER_LIMIT_MS) });
  request.end();
  const [response] = (await once(request, "response")) as [IncomingMessage];
  // The body is not needed.
  request.destroy();
  return response.statusCode ?? 0;
}
