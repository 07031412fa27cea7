/** Links to other systems, such as logs or an inventory, for a host and a time. */
import { HOUR_MS } from "../util/duration.js";
import { fillPlaceholders } from "../util/placeholders.js";

/** Addresses with placeholders, by their displayed name. */
export type LinkTemplates = Readonly<Record<string, string>>;

export interface Link {
  readonly name: string;
  readonly url: string;
}

export interface LinkTarget {
  readonly cluster: string;
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** @returns the time range to examine for something that began at this time */
export function spanAround(beginMs: number): Pick<LinkTarget, "fromMs" | "toMs"> {
  return { fromMs: beginMs - HOUR_MS, toMs: beginMs + HOUR_MS };
}

const seconds = (timeMs: number) => String(Math.floor(timeMs / 1_000));

const VALUES: Readonly<Record<string, (target: LinkTarget) => string>> = {
  host: ({ host }) => host,
  cluster: ({ cluster }) => cluster,
  from: ({ fromMs }) => new Date(fromMs).toISOString(),
  to: ({ toMs }) => new Date(toMs).toISOString(),
  "from-s": ({ fromMs }) => seconds(fromMs),
  "to-s": ({ toMs }) => seconds(toMs),
  "from-ms": ({ fromMs }) => String(fromMs),
  "to-ms": ({ toMs }) => String(toMs),
};

export const LINK_PLACEHOLDERS: readonly string[] = Object.keys(VALUES);

/** @returns the links whose placeholders can all be filled; without a host or cluster, those that need one are omitted */
export function linksTo(templates: LinkTemplates, target: LinkTarget): Link[] {
  return Object.entries(templates).flatMap(([name, template]) => {
    let isWhole = true;
    const url = fillPlaceholders(template, (placeholder) => {
      const value = VALUES[placeholder]?.(target) ?? "";
      isWhole &&= value !== "";
      return encodeURIComponent(value.replace(/\p{Surrogate}/gu, "\ufffd"));
    });
    return isWhole ? [{ name, url }] : [];
  });
}
