/** Parses the URL parameters that specify what an image should show. */
import { z } from "zod";
import { isTimeZone } from "../../../core/chart/time-zone.js";
import type { QueryScope } from "../../chart/strip-query.js";
import { STRIPS, type StripKind } from "../../chart/strips.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { QUERIES_MAX, queryField } from "../routes/charts.js";
import { nameField } from "../routes/current-state.js";
import { parseRange, rangeFields } from "../time-range.js";
import type { ChartImage, ImageStyle } from "./draw.js";

export interface ImageRequest extends ImageStyle, Pick<ChartImage, "fromMs" | "toMs" | "zone" | "limits"> {
  readonly what:
    | { readonly strip: StripKind; readonly place: QueryScope }
    /** A single series is always drawn as an area. Multiple series are drawn as areas only if isStacked is set. */
    | { readonly queries: readonly string[]; readonly isStacked: boolean; readonly names?: readonly string[] };
  /** Whether the time range ends now. */
  readonly isLive: boolean;
}

/** A query string as parsed by fastify. */
export type RawQuery = Readonly<Record<string, unknown>>;

export const SIZE = { width: { min: 100, max: 2_000, default: 600 }, height: { min: 60, max: 1_200, default: 240 } };

const sizeField = ({ min, max, default: fallback }: (typeof SIZE)["width"]) =>
  z.coerce.number().int().min(min).max(max).default(fallback);

/** Parameters that control the appearance. */
export const styleFields = {
  width: sizeField(SIZE.width),
  height: sizeField(SIZE.height),
  title: z.string().max(200).default(""),
  theme: z.enum(["light", "dark"]).default("light"),
  tz: z.string().refine(isTimeZone, 'expected a time zone such as "Europe/Berlin"').optional(),
  /** Device pixel ratio; 2 for high-resolution screens. */
  scale: z.coerce.number().int().min(1).max(2).default(1),
};

const fields = z.strictObject({
  query: z.union([queryField.transform((query) => [query]), z.array(queryField).max(QUERIES_MAX)]).optional(),
  strip: z.enum(STRIPS.map(({ id }) => id)).optional(),
  cluster: nameField.optional(),
  host: nameField.optional(),
  ...rangeFields,
  ...styleFields,
});

/**
 * Parses the parameters of chart.svg and chart.png into an image request.
 * @throws HttpProblem 400
 */
export function parseImageRequest(raw: RawQuery, nowMs: number): ImageRequest {
  const { query, strip, cluster, host, width, height, title, theme, tz, ...range } = parseQuery(fields, raw);
  const kind = STRIPS.find(({ id }) => id === strip);
  if ((kind === undefined) === (query === undefined)) {
    throw new HttpProblem(400, "either query= (PromQL) or strip= is required, for example strip=cpu&cluster=NAME");
  }
  return {
    what: kind === undefined ? { queries: query ?? [], isStacked: false } : { strip: kind, place: { cluster, host } },
    ...parseRange(range, nowMs),
    isLive: range.to === "-0s",
    widthPx: width,
    heightPx: height,
    title: title || (kind === undefined ? "" : formatStripTitle(kind, { cluster, host })),
    theme,
    zone: tz ?? getSiteZone(),
  };
}

/** Formats the title of a strip, such as "cn117 CPU". */
export function formatStripTitle({ title }: StripKind, { cluster, host }: QueryScope): string {
  return [host ?? cluster, title].filter((part) => part !== undefined).join(" ");
}

/** Returns the time zone of the viewer's machine. */
export function getSiteZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/**
 * Reads the size and theme, even if the rest of the request is invalid. This lets an error image use the requested
 * size.
 */
export function parseImageStyle(raw: RawQuery): ImageStyle {
  const size = z.object({
    width: styleFields.width.catch(SIZE.width.default),
    height: styleFields.height.catch(SIZE.height.default),
  });
  const { width, height } = size.parse(raw);
  return { widthPx: width, heightPx: height, theme: raw["theme"] === "dark" ? "dark" : "light", title: "" };
}
