/**
 * Parses requests for gmetad's interactive port: `/cluster/host/metric?filter=summary`, as a bare line or as the target of an
 * HTTP request. In bare lines, names are not encoded, as in gmetad. In HTTP, they may also be percent-encoded, which gmetad
 * rejects: otherwise, browsers could not send a blank, and nobody could send a slash within a name.
 */

export interface GangliaQuery {
  /** Cluster, host, metric; further elements are ignored. An empty name matches nothing. */
  readonly path: readonly string[];
  readonly summary: boolean;
  /** For HTTP: an unknown name selects nothing, and EVERY matches all children. Otherwise, the deepest match counts. */
  readonly exact?: true;
}

/** An element of an exact path, written `*`. Names never contain control characters, so it conflicts with none. */
export const EVERY = "\u0000*";

/** gmetad's list, against injection into programs behind it, and control characters. */
const FORBIDDEN = /[>!@#$%`;|"\\'<\u0000-\u001f\u007f]/;
/** The same, except what is needed to encode names and what JavaScript's encodeURIComponent leaves unchanged. */
const FORBIDDEN_IN_HTTP = /[>@#$`;|"\\<\u0000-\u001f\u007f]/;

/**
 * @param line without its line end
 * @returns undefined if gmetad would close the connection silently
 */
export function parseGangliaQuery(line: string): GangliaQuery | undefined {
  return FORBIDDEN.test(line) ? undefined : parseTarget(line);
}

/**
 * @param target of an HTTP request
 * @returns undefined if it does not match gmetad's grammar, or is not encoded correctly
 */
export function parseHttpQuery(target: string): GangliaQuery | undefined {
  if (FORBIDDEN_IN_HTTP.test(target)) return undefined;
  const query = parseTarget(target);
  if (query === undefined) return query;
  // An empty path is the whole grid in both forms, but "//" contains an empty name.
  if (query.path.length === 0) return target.startsWith("//") ? { ...query, path: [""], exact: true } : query;
  try {
    const path = query.path.map((element) => (element === "*" ? EVERY : decodeURIComponent(element)));
    return { path, summary: query.summary, exact: true };
  } catch {
    return undefined;
  }
}

function parseTarget(target: string): GangliaQuery | undefined {
  if (!target.startsWith("/")) return undefined;
  const question = target.indexOf("?");
  const filter = question < 0 ? undefined : target.slice(question + 1);
  const equals = filter?.indexOf("=") ?? 0;
  if (equals < 0) return undefined;
  const path = target.slice(1, question < 0 ? target.length : question).replace(/\/$/, "");
  return {
    path: path === "" ? [] : path.split("/"),
    // Only the text after the first = counts, and values other than this have no effect.
    summary: filter?.slice(equals + 1) === "summary",
  };
}
