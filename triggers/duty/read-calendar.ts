import type { Clock } from "../../core/base/clock.js";
import { buildRequestHeaders } from "../../core/config/http.js";
import { readUrl, sendRequest } from "../notify/http.js";
import type { DutyConfig } from "./config.js";

/** Maximum calendar size, enough for years of shifts including their invitations. */
export const CALENDAR_BYTES_MAX = 2 ** 20;

export interface CalendarReadOptions {
  /**
   * Reads a text file.
   * @throws if the file cannot be read or exceeds the limit
   */
  readonly readText: (path: string, bytesMax: number) => Promise<string>;
  readonly clock: Clock;
}

/**
 * Reads the text of a calendar from a file or a URL.
 * @throws Error with a one-sentence message that omits the URL, which may be a secret
 */
export async function readCalendar(
  config: DutyConfig,
  { readText, clock }: CalendarReadOptions,
  signal: AbortSignal,
): Promise<string> {
  const { calendar } = config;
  if (typeof calendar === "string" && calendar.startsWith("/")) return readText(calendar, CALENDAR_BYTES_MAX);
  const url = await readUrl(calendar);
  const request = {
    method: "GET",
    url,
    headers: await buildRequestHeaders(config),
    responseBytesMax: CALENDAR_BYTES_MAX,
  } as const;
  const { status, text } = await sendRequest(request, { clock }, signal);
  const { host } = new URL(url);
  if (status !== 200) throw new Error(`${host} returned HTTP ${status}, expected a calendar`);
  if (Buffer.byteLength(text) >= CALENDAR_BYTES_MAX)
    throw new Error(`the response from ${host} exceeds ${CALENDAR_BYTES_MAX} bytes`);
  return text;
}
