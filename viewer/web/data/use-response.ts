/** The server's latest answer to a question, requested again when alerts change and at regular intervals. */
import { formatRange, type Span } from "../time/range.js";
import { range, view } from "../time/time.js";
import { useRhythm } from "./clock.js";
import { alertsVersion, connected, missed } from "./live.js";
import { type Answered, type RequestOptions, useRequest } from "./use-request.js";

export type { Answered };

interface AnswerOptions extends RequestOptions {
  /** Default: a minute. */
  readonly everyMs?: number;
  /** For answers that do not depend on alerts, which change every few seconds in a large cluster. */
  readonly ignoresAlerts?: boolean;
}

/** @param question identifies what is asked; undefined: do not ask yet */
export function useAnswer<T>(
  question: string | undefined,
  ask: (signal: AbortSignal) => Promise<T>,
  { everyMs = 60_000, ignoresAlerts, variant, news }: AnswerOptions = {},
): Answered<T> {
  const all = [news, useRhythm(everyMs), ignoresAlerts || alertsVersion.value, missed.value, connected.value];
  return useRequest(question, ask, { variant, news: JSON.stringify(all) });
}

/** For a question about the shown time. */
export function useAnswerInRange<T>(
  question: string | undefined,
  ask: (span: Span, signal: AbortSignal) => Promise<T>,
  options: AnswerOptions = {},
): Answered<T> {
  const variant = JSON.stringify([formatRange(range.value), options.variant]);
  const isKnown = view.value.toMs > 0;
  return useAnswer(isKnown ? question : undefined, (signal) => ask(view.peek(), signal), { ...options, variant });
}
