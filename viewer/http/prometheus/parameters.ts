/** Parses Prometheus API parameters from the URL and the form body. */
import type { FastifyInstance, FastifyRequest, RouteHandlerMethod } from "fastify";
import { parsePromDuration } from "../../../core/promql/parse/literals.js";
import { BadData } from "./error.js";

/** Registers a route for both GET and POST. Clients post a form if the parameters are too long for a URL. */
export function registerGetAndPost(api: FastifyInstance, url: string, handler: RouteHandlerMethod): void {
  api.route({ method: ["GET", "POST"], url, handler });
}

/** The latest supported time, which is the end of the year 9999. Clients send later times to mean "no limit". */
const TIME_MS_MAX = 253_402_300_799_000;

/** Go's minimum and maximum times, which clients send to mean "no limit". */
const UNBOUNDED_TIMES: Readonly<Record<string, number>> = {
  "-292273086-05-16T16:47:06Z": 0,
  "292277025-08-18T07:12:54.999999999Z": TIME_MS_MAX,
};

const RFC_3339 = /^\d{4}-\d\d-\d\d[Tt]\d\d:\d\d:\d\d(?:\.\d+)?(?:[Zz]|[+-]\d\d:\d\d)$/;

/** Typed access to the parameters of a request, whether they are in its URL or in a form. */
export class Parameters {
  readonly #values: URLSearchParams;

  constructor(request: FastifyRequest) {
    const queryStart = request.url.indexOf("?");
    // If a parameter appears in both the URL and the form, the form takes precedence, as in Prometheus.
    const form = typeof request.body === "string" ? `${request.body}&` : "";
    this.#values = new URLSearchParams(form + (queryStart < 0 ? "" : request.url.slice(queryStart + 1)));
  }

  /** Returns a parameter, or undefined if it is missing or empty. */
  text(name: string): string | undefined {
    return this.#values.get(name) || undefined;
  }

  /**
   * Returns an optional parameter that must have one of the expected values.
   * @throws BadData
   */
  choice<T extends string>(name: string, expected: readonly T[]): T | undefined {
    const text = this.text(name);
    const found = expected.find((word) => word === text);
    if (text !== undefined && found === undefined)
      throw createParameterError(name, `expected one of ${expected.join(", ")}`);
    return found;
  }

  all(name: string): string[] {
    return this.#values.getAll(name);
  }

  /**
   * Returns a required parameter.
   * @throws BadData
   */
  required(name: string): string {
    const text = this.text(name);
    if (text === undefined) throw createParameterError(name, "a value is required");
    return text;
  }

  /**
   * Parses an optional timestamp into non-negative epoch ms.
   * @throws BadData
   */
  time(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const timeMs =
      UNBOUNDED_TIMES[text] ?? (RFC_3339.test(text) ? Date.parse(text) : Math.round(parseFloatText(text) * 1_000));
    if (!Number.isFinite(timeMs))
      throw createParameterError(name, `cannot parse ${JSON.stringify(text)} to a valid timestamp`);
    return Math.min(TIME_MS_MAX, Math.max(0, timeMs));
  }

  /**
   * Parses an optional duration as ms.
   * @throws BadData
   */
  duration(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const lengthMs = parsePromDuration(text) ?? Math.round(parseFloatText(text) * 1_000);
    if (!Number.isFinite(lengthMs))
      throw createParameterError(name, `cannot parse ${JSON.stringify(text)} to a valid duration`);
    return lengthMs;
  }

  /**
   * Parses a limit. Returns Infinity if no limit is set.
   * @throws BadData
   */
  limit(name = "limit"): number {
    const text = this.text(name) ?? "0";
    if (!/^\d{1,15}$/.test(text)) throw createParameterError(name, "expected a non-negative integer");
    return Number(text) || Number.POSITIVE_INFINITY;
  }
}

/** Creates the error for an invalid parameter, using the same wording as Prometheus. */
export function createParameterError(name: string, reason: string): BadData {
  return new BadData(`invalid parameter "${name}": ${reason}`);
}

function parseFloatText(text: string): number {
  return /^[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?$/.test(text) ? Number(text) : Number.NaN;
}
