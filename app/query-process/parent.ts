/**
 * Answers PromQL and history requests in a separate process, so that their use of memory and time cannot delay polls or alerts.
 * The process starts with the first request, receives a copy of the recent data, and exits after ten idle minutes.
 */
import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { FrameFeed } from "../../collector/samples/log/frame-feed.js";
import type { RecordSink } from "../../collector/samples/log/segment-writer.js";
import type { QueryContext } from "../../collector/serve/query-port/replica.js";
import { type ExtensionAnswer, errorAnswer } from "../../collector/serve/query-port/response.js";
import type { Question, QuestionPort } from "../../collector/serve/query-port/series-handlers.js";
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { ALLOCATOR_ENVIRONMENT } from "../process/allocator.js";
import type { AnswerPart, QueryMessage, QuerySettings, StoreWarning } from "./child.js";

export interface QueryProcessOptions {
  readonly settings: () => QuerySettings;
  readonly feed: (sink: RecordSink) => Pick<FrameFeed, "next">;
  readonly context: () => QueryContext;
  /** Increases when places change. */
  readonly placesVersion: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** For tests. */
  readonly start?: (heapMib: number) => Pick<ChildProcess, "send" | "kill" | "on">;
}

/** Limit of bytes sent but not yet received; further frames wait in the window. */
const UNSENT_BYTES_MAX = 2 ** 18;
/** Alerts in queries may be this old. A large outage has too many to send them with each request. */
const CONTEXT_EVERY_MS = 1_000;
/** If the process sends nothing for this much longer than `limits.queries.time`, it hangs. */
export const RESPONSE_GRACE_MS = 15_000;
const CHECK_EVERY_MS = 5_000;
const IDLE_MS = 10 * 60_000;
const PAUSE_MS = { first: 1_000, last: 10_000 } as const;
/** A crash after running this long counts as the first one. */
const STEADY_MS = 60_000;

/** JavaScript heap for names, labels and answers. Samples are stored outside it and limited for each query. */
const HEAP_BYTES = 768 * 2 ** 20;
const HEAP_BYTES_PER_CELL = 100;

const unavailable = () => errorAnswer("unavailable", "the query process is restarting; try again in a few seconds");

interface Running {
  readonly child: Pick<ChildProcess, "send" | "kill">;
  readonly feed: Pick<FrameFeed, "next">;
  readonly startedMs: number;
  readonly silenceMsMax: number;
  readonly asked: Map<number, { readonly texts: string[]; readonly resolve: (answer: ExtensionAnswer) => void }>;
  /** Messages to send once the process has the newest frame. */
  readonly waiting: QueryMessage[];
  unsentBytes: number;
  placesVersion: number;
  contextMs: number;
  /** Time of its last response, or of the first request after a pause. */
  activeMs: number;
  timer: Timer | undefined;
}

export class QueryProcess implements QuestionPort, Component {
  readonly #options: QueryProcessOptions;
  #running: Running | undefined;
  #nextId = 1;
  #pauseMs: number = PAUSE_MS.first;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #fault = "";
  /** Latest warning from the process about the stores. */
  #warning = "";

  constructor(options: QueryProcessOptions) {
    this.#options = options;
  }

  /** Faults that affect answers; empty if there are none. */
  get messages(): string[] {
    return [this.#isPausing ? this.#fault : "", this.#warning].filter((message) => message !== "");
  }

  get #isPausing(): boolean {
    return this.#options.clock.monotonicMs() < this.#pausedUntilMs;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#pausedUntilMs = Number.POSITIVE_INFINITY;
    if (this.#running !== undefined) this.#end(this.#running);
  }

  answer(question: Question, signal: AbortSignal, asker: string): Promise<ExtensionAnswer> {
    if (this.#isPausing) return Promise.resolve(unavailable());
    this.#running ??= this.#start();
    const running = this.#running;
    const { asked, waiting } = running;
    if (asked.size === 0) running.activeMs = this.#options.clock.monotonicMs();
    const id = this.#nextId++;
    const answered = new Promise<ExtensionAnswer>((resolve) => asked.set(id, { texts: [], resolve }));
    waiting.push({ kind: "question", id, question, asker });
    const cancel = () => {
      waiting.push({ kind: "cancel", id });
      this.#feed(running);
    };
    signal.addEventListener("abort", cancel);
    this.#feed(running);
    return answered.finally(() => signal.removeEventListener("abort", cancel));
  }

  /** Sends new frames periodically, and ends the process if it hangs or is idle. */
  #watch(running: Running): void {
    const { clock } = this.#options;
    running.timer = clock.setTimer(() => {
      const silentMs = clock.monotonicMs() - running.activeMs;
      if (running.asked.size === 0 && silentMs >= IDLE_MS) return this.#end(running);
      if (running.asked.size > 0 && silentMs >= running.silenceMsMax) return this.#end(running, "it did not answer");
      this.#feed(running);
      this.#watch(running);
    }, CHECK_EVERY_MS);
  }

  #start(): Running {
    const { settings: settingsOf, feed, clock, start = startProcess } = this.#options;
    const settings = settingsOf();
    const { cells, queries } = settings.config.limits;
    const child = start(Math.ceil((HEAP_BYTES + cells * HEAP_BYTES_PER_CELL) / 2 ** 20));
    const startedMs = clock.monotonicMs();
    const running: Running = {
      child,
      feed: feed({ append: (type, payload) => this.#send(running, { kind: "record", type, payload }, payload.length) }),
      startedMs,
      silenceMsMax: queries.time + RESPONSE_GRACE_MS,
      asked: new Map(),
      waiting: [],
      unsentBytes: 0,
      placesVersion: -1,
      contextMs: Number.NEGATIVE_INFINITY,
      activeMs: startedMs,
      timer: undefined,
    };
    this.#warning = "";
    child.on("message", (message) => this.#take(running, message as AnswerPart | StoreWarning));
    child.on("error", (error) => this.#end(running, error.message));
    child.on("exit", (code, signal) => this.#end(running, `it ended with ${signal ?? `code ${code}`}`));
    this.#send(running, { kind: "settings", settings });
    this.#watch(running);
    return running;
  }

  #feed(running: Running): void {
    const { clock, context, placesVersion } = this.#options;
    do if (running.unsentBytes >= UNSENT_BYTES_MAX) return;
    while (running.feed.next());
    if (running.waiting.length === 0) return;
    const nowMs = clock.monotonicMs();
    if (nowMs - running.contextMs >= CONTEXT_EVERY_MS) {
      const { places, ...rest } = context();
      const placesChanged = running.placesVersion !== placesVersion();
      this.#send(running, { kind: "context", ...rest, places: placesChanged ? places : undefined });
      running.placesVersion = placesVersion();
      running.contextMs = nowMs;
    }
    for (const message of running.waiting.splice(0)) this.#send(running, message);
  }

  /** The message is copied before this returns. */
  #send(running: Running, message: QueryMessage, bytes = 0): void {
    running.unsentBytes += bytes;
    running.child.send(message, () => {
      running.unsentBytes -= bytes;
      if (bytes > 0 && this.#running === running) this.#feed(running);
    });
  }

  #take(running: Running, message: AnswerPart | StoreWarning): void {
    running.activeMs = this.#options.clock.monotonicMs();
    if ("warning" in message) {
      this.#warning = message.warning;
      return;
    }
    const { id, text, end } = message;
    const asked = running.asked.get(id);
    asked?.texts.push(text);
    if (asked === undefined || end === undefined) return;
    running.asked.delete(id);
    asked.resolve({ error: end.error, build: () => asked.texts });
  }

  /** @param fault why the process has to be restarted; "" if it is no longer needed */
  #end(running: Running, fault = ""): void {
    if (this.#running !== running) return;
    this.#running = undefined;
    running.timer?.cancel();
    running.child.kill("SIGKILL");
    for (const { resolve } of running.asked.values()) resolve(unavailable());
    if (fault === "") return;
    const { clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - running.startedMs >= STEADY_MS) this.#pauseMs = PAUSE_MS.first;
    this.#pausedUntilMs = nowMs + this.#pauseMs;
    this.#pauseMs = Math.min(this.#pauseMs * 2, PAUSE_MS.last);
    this.#fault = `the query process is restarting: ${fault}`;
    logger.error(this.#fault);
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
