/**
 * Parses requests for gmetad's interactive port: `/cluster/host/metric?filter=summary`, as a bare line or as the target
 * of an HTTP request. In bare lines, names are not encoded, as in gmetad. In HTTP, they may also be percent-encoded.
 * gmetad rejects percent-encoding, but without it browsers could not send a space, and no client could send a name that
 * contains a slash.
 */

export interface GangliaQuery {
  /** The cluster, host and metric names. Additional elements are ignored, and an empty name never matches. */
  readonly path: readonly string[];
  readonly summary: boolean;
  /**
   * Set for HTTP requests, where an unknown name selects nothing and WILDCARD matches all children. If not set, the
   * deepest match is used.
   */
  readonly exact?: true;
}

/**
 * Represents a `*` element in an exact path. It cannot conflict with a name, because names never contain control
 * characters.
 */
export const WILDCARD = "\u0000*";

/** Control characters, plus the characters that gmetad forbids to prevent injection into downstream programs. */
const FORBIDDEN_CHARS = /[>!@#$%`;|"\\'<\u0000-\u001f\u007f]/;
/**
 * Characters forbidden in HTTP requests. Unlike bare lines, HTTP requests may contain % and the characters that
 * encodeURIComponent does not escape.
 */
const FORBIDDEN_HTTP_CHARS = /[>@#$`;|"\\<\u0000-\u001f\u007f]/;

/**
 * Parses a bare request line.
 * @param line the line without its line ending
 * @returns undefined if gmetad would close the connection silently
 */
export function parseGangliaQuery(line: string): GangliaQuery | undefined {
  return FORBIDDEN_CHARS.test(line) ? undefined : parseTarget(line);
}

/**
 * Parses the target of an HTTP request. Returns undefined if it does not match gmetad's grammar or is not encoded
 * correctly.
 */
export function parseHttpQuery(target: string): GangliaQuery | undefined {
  if (FORBIDDEN_HTTP_CHARS.test(target)) return undefined;
  const query = parseTarget(target);
  if (query === undefined) return query;
  // An empty path selects the whole grid in both forms, but "//" contains an empty name.
  if (query.path.length === 0) return target.startsWith("//") ? { ...query, path: [""], exact: true } : query;
  try {
    const path = query.path.map((element) => (element === "*" ? WILDCARD : decodeURIComponent(element)));
    return { path, summary: query.summary, exact: true };
  } catch {
    return undefined;
  }
}

function parseTarget(target: string): GangliaQuery | undefined {
  if (!target.startsWith("/")) return undefined;
  const queryStart = target.indexOf("?");
  const filter = queryStart < 0 ? undefined : target.slice(queryStart + 1);
  const equals = filter?.indexOf("=") ?? 0;
  if (equals < 0) return undefined;
  const path = target.slice(1, queryStart < 0 ? target.length : queryStart).replace(/\/$/, "");
  return {
    path: path === "" ? [] : path.split("/"),
    // Only the text after the first "=" is checked. Values other than "summary" are ignored.
    summary: filter?.slice(equals + 1) === "summary",
  };
}
