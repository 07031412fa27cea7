/** Durations in the configuration syntax, such as 500ms, 15s, 10m, 1h30m or 7d. */

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

const UNIT_MS: Readonly<Record<string, number>> = Object.freeze({
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 7 * 86_400_000,
});

const DURATION_PATTERN = /^(?:\d+(?:\.\d+)?(?:ms|[smhdw]))+$/;
const PART_PATTERN = /(\d+(?:\.\d+)?)(ms|[smhdw])/g;

/** Describes the expected format in error messages. */
export const DURATION_EXPECTED = 'a duration such as "15s", "10m" or "1h30m"';

/** Parses a duration into milliseconds; undefined if the text is not a duration. */
export function parseDuration(text: string): number | undefined {
  if (!DURATION_PATTERN.test(text)) return undefined;
  let totalMs = 0;
  for (const [, count, unit] of text.matchAll(PART_PATTERN)) {
    totalMs += Number(count) * (UNIT_MS[unit as string] as number);
  }
  return totalMs;
}

/** Formats a duration with its two largest units: "3d 4h"; 90 s becomes "1m 30s". */
export function formatDuration(durationMs: number): string {
  if (durationMs < 1_000) return `${Math.round(durationMs)}ms`;
  let remainingS = Math.floor(durationMs / 1_000);
  const parts: string[] = [];
  for (const [unit, unitS] of [
    ["d", 86_400],
    ["h", 3_600],
    ["m", 60],
    ["s", 1],
  ] as const) {
    const count = Math.floor(remainingS / unitS);
    remainingS -= count * unitS;
    if (count > 0) parts.push(`${count}${unit}`);
    else if (parts.length > 0) break;
  }
  return parts.slice(0, 2).join(" ");
}
