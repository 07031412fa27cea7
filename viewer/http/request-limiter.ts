import { setMaxListeners } from "node:events";
import type { FastifyReply } from "fastify";
import pLimit, { type LimitFunction } from "p-limit";
import { type Clock, type Timer, withDeadline } from "../../core/base/clock.js";
import { FairLimit } from "../../core/base/fair-limit.js";
import { QueryError } from "../../core/promql/error.js";
import { isAbandoned, whenFinished } from "./finished.js";
import { createQueueFullProblem, HttpProblem } from "./problem.js";
import { getSender } from "./senders.js";

/** Maximum number of concurrent requests. Each one may briefly use 150 MB. */
export const CONCURRENT_REQUESTS_MAX = 2;
/** Maximum number of queued requests per client. A dashboard requests all of its charts at once. */
export const WAITING_MAX = 256;
/**
 * Time allowed for sending a response, measured from the collector's last response. Clients that read too slowly are
 * disconnected.
 */
export const SENDING_MS_MAX = 60_000;

export interface RequestLimiterOptions {
  readonly clock: Clock;
  /** Aborts requests to the collector when the viewer shuts down. */
  readonly stopping: AbortSignal;
}

/** A concurrency slot held by one request. */
interface Slot {
  /** Runs the request's collector calls sequentially. */
  readonly enqueue: LimitFunction;
  sendTimer: Timer | undefined;
  isReleased: boolean;
}

/**
 * Limits the concurrency of requests whose responses may be large: queries, series lists and history. A request holds a
 * slot from its first collector call until its response has been sent, because it uses memory throughout that time.
 * Slots are reserved by role and shared fairly among senders.
 */
export class RequestLimiter {
  readonly #options: RequestLimiterOptions;
  readonly #slots: FairLimit;
  readonly #requests = new WeakMap<FastifyReply, Promise<Slot>>();

  constructor(options: RequestLimiterOptions, atOnce = CONCURRENT_REQUESTS_MAX, waitingMax = WAITING_MAX) {
    this.#options = options;
    // Each running request listens to this signal, and Node would report more than ten listeners as a leak.
    setMaxListeners(0, options.stopping);
    this.#slots = new FairLimit({ concurrency: atOnce, waitingMax, tooMany: createQueueFullProblem });
  }

  /**
   * Runs a collector call in the request's slot, waiting for a slot if necessary.
   * @param call aborted when the client disconnects, the timeout expires, or the viewer shuts down
   * @throws QueryError after timeoutMs; HttpProblem if too many requests are queued
   */
  async run<T>(reply: FastifyReply, call: (signal: AbortSignal) => Promise<T>, timeoutMs?: number): Promise<T> {
    const slot = await this.#acquireSlot(reply);
    return slot.enqueue(async () => {
      slot.sendTimer?.cancel();
      try {
        return await this.#runWithDeadline(reply, call, timeoutMs);
      } finally {
        // The socket is closed, because destroying a pipelined response has no effect until its turn.
        slot.sendTimer = this.#options.clock.setTimer(() => reply.request.socket.destroy(), SENDING_MS_MAX);
        if (slot.isReleased) slot.sendTimer.cancel();
      }
    });
  }

  /** Checks whether the request has claimed a slot, which means that this limiter already bounds its memory use. */
  hasSlot(reply: FastifyReply): boolean {
    return this.#requests.has(reply);
  }

  #acquireSlot(reply: FastifyReply): Promise<Slot> {
    const existing = this.#requests.get(reply);
    if (existing !== undefined) return existing;
    const slot = new Promise<Slot>((resolve, reject) => {
      const holdUntilSent = () =>
        new Promise<void>((release) => {
          if (isAbandoned(reply)) throw new HttpProblem(503, "the client disconnected while its request was waiting");
          const acquired: Slot = { enqueue: pLimit(1), sendTimer: undefined, isReleased: false };
          whenFinished(reply, () => {
            acquired.isReleased = true;
            acquired.sendTimer?.cancel();
            // A call in progress keeps the slot. Otherwise, a client could exceed the limit by disconnecting.
            void acquired.enqueue(release);
          });
          resolve(acquired);
        });
      this.#slots.run(getSender(reply.request), holdUntilSent).catch(reject);
    });
    this.#requests.set(reply, slot);
    return slot;
  }

  async #runWithDeadline<T>(
    reply: FastifyReply,
    call: (signal: AbortSignal) => Promise<T>,
    timeoutMs: number | undefined,
  ): Promise<T> {
    const { clock, stopping } = this.#options;
    const controller = new AbortController();
    const stop = () => controller.abort();
    if (isAbandoned(reply) || stopping.aborted) stop();
    reply.raw.once("close", stop);
    stopping.addEventListener("abort", stop);
    try {
      const response = call(controller.signal);
      if (timeoutMs === undefined) return await response;
      const createTimeoutError = () => new QueryError("timeout", `the query took longer than ${timeoutMs / 1_000} s`);
      return await withDeadline(clock, response, timeoutMs, createTimeoutError);
    } finally {
      stop();
      reply.raw.off("close", stop);
      stopping.removeEventListener("abort", stop);
    }
  }
}
