/** Reads from an address what a picture should show. */
import { z } from "zod";
import { isTimeZone } from "../../../core/chart/time-zone.js";
import type { Place } from "../../chart/strip-query.js";
import { STRIPS, type StripKind } from "../../chart/strips.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { QUERIES_MAX, queryField } from "../routes/charts.js";
import { nameField } from "../routes/current-state.js";
import { rangeFields, rangeOf } from "../time-range.js";
import type { Frame, Picture } from "./draw.js";

export interface PictureQuestion extends Frame, Pick<Picture, "fromMs" | "toMs" | "zone" | "limits"> {
  readonly what:
    | { readonly strip: StripKind; readonly place: Place }
    /** A single line is always drawn as an area, several only if isStacked. */
    | { readonly queries: readonly string[]; readonly isStacked: boolean; readonly names?: readonly string[] };
  /** The time range ends now. */
  readonly isLive: boolean;
}

/** A query string as parsed by fastify. */
export type RawQuery = Readonly<Record<string, unknown>>;

export const SIZE = { width: { min: 100, max: 2_000, default: 600 }, height: { min: 60, max: 1_200, default: 240 } };

const sizeField = ({ min, max, default: usual }: (typeof SIZE)["width"]) =>
  z.coerce.number().int().min(min).max(max).default(usual);

/** Parameters for the look. */
export const lookFields = {
  width: sizeField(SIZE.width),
  height: sizeField(SIZE.height),
  title: z.string().max(200).default(""),
  theme: z.enum(["light", "dark"]).default("light"),
  tz: z.string().refine(isTimeZone, 'expected a time zone such as "Europe/Berlin"').optional(),
  /** Device pixels per px: 2 for high-resolution screens. */
  scale: z.coerce.number().int().min(1).max(2).default(1),
};

const fields = z.strictObject({
  query: z.union([queryField.transform((query) => [query]), z.array(queryField).max(QUERIES_MAX)]).optional(),
  strip: z.enum(STRIPS.map(({ id }) => id)).optional(),
  cluster: nameField.optional(),
  host: nameField.optional(),
  ...rangeFields,
  ...lookFields,
});

/** @throws HttpProblem 400 */
export function pictureQuestion(raw: RawQuery, nowMs: number): PictureQuestion {
  const { query, strip, cluster, host, width, height, title, theme, tz, ...range } = parseQuery(fields, raw);
  const kind = STRIPS.find(({ id }) => id === strip);
  if ((kind === undefined) === (query === undefined)) {
    throw new HttpProblem(400, "expected either query=, in PromQL, or strip=, for example strip=cpu&cluster=NAME");
  }
  return {
    what: kind === undefined ? { queries: query ?? [], isStacked: false } : { strip: kind, place: { cluster, host } },
    ...rangeOf(range, nowMs),
    isLive: range.to === "-0s",
    widthPx: width,
    heightPx: height,
    title: title || (kind === undefined ? "" : stripTitle(kind, { cluster, host })),
    theme,
    zone: tz ?? siteZone(),
  };
}

/** "cn117 CPU" */
export function stripTitle({ title }: StripKind, { cluster, host }: Place): string {
  return [host ?? cluster, title].filter((part) => part !== undefined).join(" ");
}

/** The time zone of the viewer's machine. */
export function siteZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** For invalid questions: the error is drawn in the requested size, if that is valid. */
export function frameOf(raw: RawQuery): Frame {
  const size = z.object({
    width: lookFields.width.catch(SIZE.width.default),
    height: lookFields.height.catch(SIZE.height.default),
  });
  const { width, height } = size.parse(raw);
  return { widthPx: width, heightPx: height, theme: raw["theme"] === "dark" ? "dark" : "light", title: "" };
}
