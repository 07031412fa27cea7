/**
 * Limits requests whose answers may be large: queries, lists of series, history. A request has a place from its first question
 * to the collector until its answer is sent, because it takes memory for that long. Clients share the places fairly.
 */
import type { FastifyReply } from "fastify";
import pLimit, { type LimitFunction } from "p-limit";
import { type Clock, type Timer, withDeadline } from "../../core/base/clock.js";
import { FairLimit } from "../../core/base/fair-limit.js";
import { clientOf } from "../../core/net/client-limit.js";
import { QueryError } from "../../core/promql/error.js";
import { tooManyWaiting } from "./problem.js";

/** Each may take 150 MB for a moment. */
export const REQUESTS_AT_ONCE = 2;
/** Per client: a dashboard requests all its charts at once. */
export const WAITING_MAX = 256;
/** After the collector's last answer; clients that read more slowly are disconnected. */
export const SENDING_MS_MAX = 60_000;

export interface AskerOptions {
  readonly clock: Clock;
  /** Aborts requests to the collector when the viewer stops. */
  readonly stopping: AbortSignal;
}

/** The place of one request. */
interface Place {
  /** Runs its questions one after another. */
  readonly inTurn: LimitFunction;
  sending: Timer | undefined;
  isOver: boolean;
}

export class Asker {
  readonly #options: AskerOptions;
  readonly #places: FairLimit;
  readonly #requests = new WeakMap<FastifyReply, Promise<Place>>();

  constructor(options: AskerOptions, atOnce = REQUESTS_AT_ONCE) {
    this.#options = options;
    this.#places = new FairLimit({ atOnce, waitingMax: WAITING_MAX, tooMany: tooManyWaiting });
  }

  /**
   * @param question aborted when the client disconnects, the time is up, or the viewer stops
   * @throws QueryError after timeoutMs, HttpProblem if too many are waiting
   */
  async ask<T>(reply: FastifyReply, question: (signal: AbortSignal) => Promise<T>, timeoutMs?: number): Promise<T> {
    const place = await this.#placeOf(reply);
    return place.inTurn(async () => {
      place.sending?.cancel();
      try {
        return await this.#ask(reply, question, timeoutMs);
      } finally {
        place.sending = this.#options.clock.setTimer(() => reply.raw.destroy(), SENDING_MS_MAX);
        if (place.isOver) place.sending.cancel();
      }
    });
  }

  /** Whether the request has a place, so that its memory is already limited. */
  hasPlace(reply: FastifyReply): boolean {
    return this.#requests.has(reply);
  }

  #placeOf(reply: FastifyReply): Promise<Place> {
    const known = this.#requests.get(reply);
    if (known !== undefined) return known;
    const place = new Promise<Place>((resolve, reject) => {
      const untilSent = () =>
        new Promise<void>((release) => {
          const taken: Place = { inTurn: pLimit(1), sending: undefined, isOver: false };
          const end = () => {
            taken.isOver = true;
            taken.sending?.cancel();
            release();
          };
          if (reply.raw.destroyed) end();
          else reply.raw.once("finish", end).once("close", end);
          resolve(taken);
        });
      this.#places.run(clientOf(reply.request.ip), untilSent).catch(reject);
    });
    this.#requests.set(reply, place);
    return place;
  }

  async #ask<T>(
    reply: FastifyReply,
    question: (signal: AbortSignal) => Promise<T>,
    timeoutMs: number | undefined,
  ): Promise<T> {
    const { clock, stopping } = this.#options;
    const asking = new AbortController();
    const stop = () => asking.abort();
    if (reply.raw.destroyed || stopping.aborted) stop();
    reply.raw.once("close", stop);
    stopping.addEventListener("abort", stop);
    try {
      const answer = question(asking.signal);
      if (timeoutMs === undefined) return await answer;
      const late = () => new QueryError("timeout", `the query took longer than ${timeoutMs / 1_000} s`);
      return await withDeadline(clock, answer, timeoutMs, late);
    } finally {
      stop();
      reply.raw.off("close", stop);
      stopping.removeEventListener("abort", stop);
    }
  }
}
