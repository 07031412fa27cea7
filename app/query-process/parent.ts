import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { FrameFeed } from "../../collector/samples/log/frame-feed.js";
import type { RecordSink } from "../../collector/samples/log/segment-writer.js";
import type { QueryContext } from "../../collector/serve/query-port/replica.js";
import { createErrorResponse, type QueryPortResponse } from "../../collector/serve/query-port/response.js";
import type { DataRequest, DataRequestPort } from "../../collector/serve/query-port/series-handlers.js";
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { SKIPPING_STORE } from "../../storage/history/history-archive.js";
import { ALLOCATOR_ENVIRONMENT } from "../process/allocator.js";
import type { QueryMessage, QuerySettings, ResponsePart, StoreWarning } from "./child.js";

export interface QueryProcessOptions {
  readonly settings: () => QuerySettings;
  readonly feed: (sink: RecordSink) => Pick<FrameFeed, "next">;
  readonly context: () => QueryContext;
  /** Returns a number that increases when host locations change. */
  readonly locationsVersion: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Overrides the function that starts the process. Used in tests. */
  readonly start?: (heapMib: number) => Pick<ChildProcess, "send" | "kill" | "on">;
}

/** Maximum number of bytes in flight to the query process. Additional frames wait in the window. */
const UNSENT_BYTES_MAX = 2 ** 18;
/**
 * Minimum interval between alert updates to the query process. During a large outage, there are too many alerts to send
 * with every request.
 */
const CONTEXT_INTERVAL_MS = 1_000;
/**
 * Grace period added to `limits.queries.time`. The query process is considered hung if it sends nothing within the time
 * limit plus this grace period.
 */
export const RESPONSE_GRACE_MS = 15_000;
const CHECK_INTERVAL_MS = 5_000;
const IDLE_MS = 10 * 60_000;
const BACKOFF_MS = { first: 1_000, last: 10_000 } as const;
/** Uptime after which the process is considered stable and its restart backoff is reset. */
const STABLE_UPTIME_MS = 60_000;

/**
 * Base size of the JavaScript heap, which holds names, labels and responses. Samples are stored off-heap and have a
 * per-query limit.
 */
const HEAP_BYTES = 768 * 2 ** 20;
const HEAP_BYTES_PER_CELL = 100;

const createUnavailableResponse = () =>
  createErrorResponse("unavailable", "the query process is restarting; try again in a few seconds");

interface RunningChild {
  readonly child: Pick<ChildProcess, "send" | "kill">;
  readonly feed: Pick<FrameFeed, "next">;
  readonly startedMs: number;
  readonly silenceMsMax: number;
  readonly pending: Map<number, { readonly texts: string[]; readonly resolve: (response: QueryPortResponse) => void }>;
  /** Messages to send once the process has the newest frame. */
  readonly waiting: QueryMessage[];
  unsentBytes: number;
  locationsVersion: number;
  contextMs: number;
  /** Time of the last response, or of the first request after an idle period. */
  activeMs: number;
  timer: Timer | undefined;
}

/**
 * Handles PromQL and history requests in a separate process, so that their memory and CPU usage cannot delay polling or
 * alerts. The process starts on the first request, receives a copy of the recent data, and exits after ten minutes of
 * inactivity.
 */
export class QueryProcess implements DataRequestPort, Component {
  readonly #options: QueryProcessOptions;
  #running: RunningChild | undefined;
  #nextId = 1;
  #backoffMs: number = BACKOFF_MS.first;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #failure = "";
  /** The latest storage warning from the query process. */
  #warning = "";
  #warningExpiresMs = 0;

  constructor(options: QueryProcessOptions) {
    this.#options = options;
  }

  /** Problems that affect responses; empty if there are none. */
  get messages(): string[] {
    const warning = this.#options.clock.monotonicMs() < this.#warningExpiresMs ? this.#warning : "";
    return [this.#isPausing ? this.#failure : "", warning].filter((message) => message !== "");
  }

  get #isPausing(): boolean {
    return this.#options.clock.monotonicMs() < this.#pausedUntilMs;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#pausedUntilMs = Number.POSITIVE_INFINITY;
    if (this.#running !== undefined) this.#kill(this.#running);
  }

  handle(request: DataRequest, signal: AbortSignal, client: string): Promise<QueryPortResponse> {
    if (this.#isPausing) return Promise.resolve(createUnavailableResponse());
    this.#running ??= this.#start();
    const running = this.#running;
    const { pending, waiting } = running;
    if (pending.size === 0) running.activeMs = this.#options.clock.monotonicMs();
    const id = this.#nextId++;
    const response = new Promise<QueryPortResponse>((resolve) => pending.set(id, { texts: [], resolve }));
    waiting.push({ kind: "request", id, request, client });
    const cancel = () => {
      waiting.push({ kind: "cancel", id });
      this.#feed(running);
    };
    signal.addEventListener("abort", cancel);
    this.#feed(running);
    return response.finally(() => signal.removeEventListener("abort", cancel));
  }

  /** Sends new frames periodically, and kills the process if it hangs or is idle. */
  #watch(running: RunningChild): void {
    const { clock } = this.#options;
    running.timer = clock.setTimer(() => {
      const silentMs = clock.monotonicMs() - running.activeMs;
      if (running.pending.size === 0 && silentMs >= IDLE_MS) return this.#kill(running);
      if (running.pending.size > 0 && silentMs >= running.silenceMsMax)
        return this.#kill(running, "it did not respond");
      this.#feed(running);
      this.#watch(running);
    }, CHECK_INTERVAL_MS);
  }

  #start(): RunningChild {
    const { settings: getSettings, feed, clock, start = startProcess } = this.#options;
    const settings = getSettings();
    const { cells, queries } = settings.config.limits;
    const child = start(Math.ceil((HEAP_BYTES + cells * HEAP_BYTES_PER_CELL) / 2 ** 20));
    const startedMs = clock.monotonicMs();
    const running: RunningChild = {
      child,
      feed: feed({ append: (type, payload) => this.#send(running, { kind: "record", type, payload }, payload.length) }),
      startedMs,
      silenceMsMax: queries.time + RESPONSE_GRACE_MS,
      pending: new Map(),
      waiting: [],
      unsentBytes: 0,
      locationsVersion: -1,
      contextMs: Number.NEGATIVE_INFINITY,
      activeMs: startedMs,
      timer: undefined,
    };
    this.#warning = "";
    child.on("message", (message) => this.#handleMessage(running, message as ResponsePart | StoreWarning));
    child.on("error", (error) => this.#kill(running, error.message));
    child.on("exit", (code, signal) => this.#kill(running, `it exited with ${signal ?? `code ${code}`}`));
    this.#send(running, { kind: "settings", settings });
    this.#watch(running);
    return running;
  }

  #feed(running: RunningChild): void {
    const { clock, context, locationsVersion } = this.#options;
    do if (running.unsentBytes >= UNSENT_BYTES_MAX) return;
    while (running.feed.next());
    if (running.waiting.length === 0) return;
    const nowMs = clock.monotonicMs();
    if (nowMs - running.contextMs >= CONTEXT_INTERVAL_MS) {
      const { places, ...rest } = context();
      const locationsChanged = running.locationsVersion !== locationsVersion();
      this.#send(running, { kind: "context", ...rest, places: locationsChanged ? places : undefined });
      running.locationsVersion = locationsVersion();
      running.contextMs = nowMs;
    }
    for (const message of running.waiting.splice(0)) this.#send(running, message);
  }

  /** Sends a message to the process. The message is copied before this returns. */
  #send(running: RunningChild, message: QueryMessage, bytes = 0): void {
    running.unsentBytes += bytes;
    running.child.send(message, () => {
      running.unsentBytes -= bytes;
      if (bytes > 0 && this.#running === running) this.#feed(running);
    });
  }

  #handleMessage(running: RunningChild, message: ResponsePart | StoreWarning): void {
    running.activeMs = this.#options.clock.monotonicMs();
    if ("warning" in message) {
      this.#warning = message.warning;
      // A store that stays unavailable repeats its warning once a minute. Other warnings are sent only once.
      const isRepeated = message.warning.startsWith(SKIPPING_STORE);
      this.#warningExpiresMs = isRepeated ? running.activeMs + 2 * 60_000 : Number.POSITIVE_INFINITY;
      return;
    }
    const { id, text, end } = message;
    const pending = running.pending.get(id);
    pending?.texts.push(text);
    if (pending === undefined || end === undefined) return;
    running.pending.delete(id);
    pending.resolve({ error: end.error, build: () => pending.texts });
  }

  /**
   * Kills the process and fails its pending requests.
   * @param failure the reason the process must be restarted, or "" if it is simply no longer needed
   */
  #kill(running: RunningChild, failure = ""): void {
    if (this.#running !== running) return;
    this.#running = undefined;
    running.timer?.cancel();
    running.child.kill("SIGKILL");
    for (const { resolve } of running.pending.values()) resolve(createUnavailableResponse());
    if (failure === "") return;
    const { clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - running.startedMs >= STABLE_UPTIME_MS) this.#backoffMs = BACKOFF_MS.first;
    this.#pausedUntilMs = nowMs + this.#backoffMs;
    this.#backoffMs = Math.min(this.#backoffMs * 2, BACKOFF_MS.last);
    this.#failure = `the query process is restarting: ${failure}`;
    logger.error(this.#failure);
  }
}

function startProcess(heapMib: number): ChildProcess {
  return fork(fileURLToPath(new URL("./query-process/child.js", import.meta.url)), [], {
    execArgv: [`--max-old-space-size=${heapMib}`],
    env: { ...ALLOCATOR_ENVIRONMENT, ...process.env },
    serialization: "advanced",
    // Standard output is reserved for data.
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
}
