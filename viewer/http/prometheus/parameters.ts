/** Parameters of Prometheus's API, from the address and from a form. */
import type { FastifyInstance, FastifyRequest, RouteHandlerMethod } from "fastify";
import { parsePromDuration } from "../../../core/promql/parse/literals.js";
import { BadData } from "./error.js";

/** Clients send a form if the parameters are too long for an address. */
export function getOrPost(api: FastifyInstance, url: string, handler: RouteHandlerMethod): void {
  api.route({ method: ["GET", "POST"], url, handler });
}

/** The end of the year 9999. Clients send later times to mean "no limit". */
const TIME_MS_MAX = 253_402_300_799_000;

/** Go's first and last time, which clients send to mean "no limit". */
const EVER: Readonly<Record<string, number>> = {
  "-292273086-05-16T16:47:06Z": 0,
  "292277025-08-18T07:12:54.999999999Z": TIME_MS_MAX,
};

const RFC_3339 = /^\d{4}-\d\d-\d\d[Tt]\d\d:\d\d:\d\d(?:\.\d+)?(?:[Zz]|[+-]\d\d:\d\d)$/;

export class Parameters {
  readonly #values: URLSearchParams;

  constructor(request: FastifyRequest) {
    const question = request.url.indexOf("?");
    // If both have a parameter, the form's counts, as in Prometheus.
    const form = typeof request.body === "string" ? `${request.body}&` : "";
    this.#values = new URLSearchParams(form + (question < 0 ? "" : request.url.slice(question + 1)));
  }

  /** @returns undefined also if it is empty */
  text(name: string): string | undefined {
    return this.#values.get(name) || undefined;
  }

  /** @throws BadData */
  oneOf<T extends string>(name: string, expected: readonly T[]): T | undefined {
    const text = this.text(name);
    const found = expected.find((word) => word === text);
    if (text !== undefined && found === undefined) throw invalid(name, `expected one of ${expected.join(", ")}`);
    return found;
  }

  all(name: string): string[] {
    return this.#values.getAll(name);
  }

  /** @throws BadData */
  need(name: string): string {
    const text = this.text(name);
    if (text === undefined) throw invalid(name, "it is missing");
    return text;
  }

  /** @returns epoch ms, at least 0 @throws BadData */
  time(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const timeMs = EVER[text] ?? (RFC_3339.test(text) ? Date.parse(text) : Math.round(parseFloatText(text) * 1_000));
    if (!Number.isFinite(timeMs)) throw invalid(name, `cannot parse ${JSON.stringify(text)} to a valid timestamp`);
    return Math.min(TIME_MS_MAX, Math.max(0, timeMs));
  }

  /** @returns ms @throws BadData */
  duration(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const lengthMs = parsePromDuration(text) ?? Math.round(parseFloatText(text) * 1_000);
    if (!Number.isFinite(lengthMs)) throw invalid(name, `cannot parse ${JSON.stringify(text)} to a valid duration`);
    return lengthMs;
  }

  /** @returns Infinity for none @throws BadData */
  limit(name = "limit"): number {
    const text = this.text(name) ?? "0";
    if (!/^\d{1,15}$/.test(text)) throw invalid(name, "expected a whole number from 0 on");
    return Number(text) || Number.POSITIVE_INFINITY;
  }
}

export function invalid(name: string, why: string): BadData {
  return new BadData(`invalid parameter "${name}": ${why}`);
}

function parseFloatText(text: string): number {
  return /^[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?$/.test(text) ? Number(text) : Number.NaN;
}
