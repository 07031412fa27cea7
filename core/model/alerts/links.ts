/** Links to external systems, such as logs or an inventory, for a given host and time. */
import { HOUR_MS } from "../util/duration.js";
import { fillPlaceholders } from "../util/placeholders.js";

/** URLs with placeholders, keyed by display name. */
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

/** Returns the time range to investigate for an event: from one hour before it began to one hour after. */
export function getSurroundingRange(beginMs: number): Pick<LinkTarget, "fromMs" | "toMs"> {
  return { fromMs: beginMs - HOUR_MS, toMs: beginMs + HOUR_MS };
}

const formatEpochSeconds = (timeMs: number) => String(Math.floor(timeMs / 1_000));

const PLACEHOLDER_VALUES: Readonly<Record<string, (target: LinkTarget) => string>> = {
  host: ({ host }) => host,
  cluster: ({ cluster }) => cluster,
  from: ({ fromMs }) => new Date(fromMs).toISOString(),
  to: ({ toMs }) => new Date(toMs).toISOString(),
  "from-s": ({ fromMs }) => formatEpochSeconds(fromMs),
  "to-s": ({ toMs }) => formatEpochSeconds(toMs),
  "from-ms": ({ fromMs }) => String(fromMs),
  "to-ms": ({ toMs }) => String(toMs),
};

export const LINK_PLACEHOLDERS: readonly string[] = Object.keys(PLACEHOLDER_VALUES);

/**
 * Builds the links whose placeholders can all be filled. Links that need a host or cluster are omitted if the target
 * does not specify one.
 */
export function buildLinks(templates: LinkTemplates, target: LinkTarget): Link[] {
  return Object.entries(templates).flatMap(([name, template]) => {
    let isComplete = true;
    const url = fillPlaceholders(template, (placeholder) => {
      const value = PLACEHOLDER_VALUES[placeholder]?.(target) ?? "";
      isComplete &&= value !== "";
      return encodeURIComponent(value.replace(/\p{Surrogate}/gu, "\ufffd"));
    });
    return isComplete ? [{ name, url }] : [];
  });
}
