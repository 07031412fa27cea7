/**
 * Host name patterns, which support * and ? as in glob.ts, and scheduler-style host lists such as node[01-40,45],head1.
 * A list matches each of its numbers: node[1-2]* is equivalent to node1* and node2*. Commas outside brackets separate
 * patterns. The domain is optional: node1 also matches node1.example.org.
 */
import { compileGlobs, hasWildcard, type NameMatcher } from "./glob.js";

interface NumberRange {
  readonly first: number;
  readonly last: number;
  /** The zero-padded width, if the first number has a leading zero. */
  readonly width: number | undefined;
}

/** Text with wildcards, or a list of numbers. */
type Part = string | readonly NumberRange[];

/**
 * Maximum number of digits per number in a host list. Longer numbers cannot be represented exactly, and are not used to
 * number hosts.
 */
const DIGITS_MAX = 15;
const LIST_PATTERN = /\[(\d{1,15}(?:-\d{1,15})?(?:,\d{1,15}(?:-\d{1,15})?)*)\]/g;

/** Matches a domain suffix. The last label must begin with a letter, so that IP addresses do not match. */
const DOMAIN = "(?:\\.[\\w-]+)*\\.[A-Za-z][\\w-]*";
const WITH_DOMAIN = new RegExp(`^[\\w-]+(${DOMAIN})$`);

/** Returns ".example.org" for node1.example.org, or "" if there is no domain. */
export function getDomain(host: string): string {
  return WITH_DOMAIN.exec(host)?.[1] ?? "";
}

/** Compiles patterns into a function that tests whether a host matches any of them, with or without its domain. */
export function compileHostPatterns(patterns: readonly string[]): NameMatcher {
  const matchesFullName = compileNamePatterns(patterns);
  const short = patterns.flatMap(splitList).filter((pattern) => !pattern.includes("."));
  if (short.length === 0) return matchesFullName;
  const matchesShortName = compileNamePatterns(short);
  return (host) => {
    if (matchesFullName(host)) return true;
    const domain = getDomain(host);
    return domain !== "" && matchesShortName(host.slice(0, -domain.length));
  };
}

/**
 * Like compileHostPatterns, but for names without a domain, such as cluster names. A name always matches an identical
 * pattern.
 */
export function compileNamePatterns(patterns: readonly string[]): NameMatcher {
  const { plain, lists } = planMatching(patterns);
  const matchesPlain = compileGlobs(plain);
  // Also match each pattern literally, because a cluster name may contain a comma, as in "Physics, old".
  const exact = new Set([
    ...patterns.flatMap(splitList).filter(isList),
    ...patterns.filter((pattern) => pattern.includes(",")),
  ]);
  if (exact.size === 0) return matchesPlain;
  const parsed = lists.map(parsePattern);
  return (name) => matchesPlain(name) || exact.has(name) || parsed.some((parts) => matches(parts, name));
}

/** Maximum number of names to which the host lists of one set of patterns are expanded. */
export const EXPANDED_NAMES_MAX = 20_000;
/** Host lists up to this total length are not expanded, because matching them is about as fast as a lookup. */
const SHORT_LISTS_CHARS_MAX = 64;

const isList = (pattern: string) => pattern.search(LIST_PATTERN) >= 0;

/** Expands host lists where possible, so that the time to match a name does not grow with their number. */
function planMatching(patterns: readonly string[]): { readonly plain: string[]; readonly lists: string[] } {
  const single = patterns.flatMap(splitList);
  const plain = single.filter((pattern) => !isList(pattern));
  const candidates = single.filter(isList);
  if (candidates.join("").length <= SHORT_LISTS_CHARS_MAX) return { plain, lists: candidates };
  const lists: string[] = [];
  let remaining = EXPANDED_NAMES_MAX;
  for (const list of candidates) {
    const names = expandHosts(list, remaining);
    if (names === undefined) lists.push(list);
    for (const name of names ?? []) plain.push(name);
    remaining -= names?.length ?? 0;
  }
  return { plain, lists };
}

/**
 * Estimates the time to match one name against the patterns, as a multiple of the time for a short pattern such as
 * *gpu?. Plain names and expanded host lists cost nothing, because they are looked up.
 */
export function estimateMatchCost(patterns: readonly string[]): number {
  const { plain, lists } = planMatching(patterns);
  const getLengthCost = ({ length }: string) => Math.ceil(length / 64);
  // Each wildcard next to a list multiplies the positions that have to be tried.
  const getListCost = (list: string) => getLengthCost(list) * (1 + 2 * (list.match(/[*?]/g)?.length ?? 0));
  const costs = [...plain.filter(hasWildcard).map(getLengthCost), ...lists.map(getListCost)];
  return costs.reduce((sum, cost) => sum + cost, 0);
}

/**
 * Maximum number of values listed in a regular expression. Longer lists are replaced with a pattern that matches any
 * number.
 */
const NUMBERS_MAX = 10_000;

/** Returns a regular expression in RE2 syntax that matches the same complete names as compileHostPatterns. */
export function toHostRegex(patterns: readonly string[]): string {
  const alternatives = patterns.flatMap(splitList).flatMap((pattern) => {
    // A trailing star already matches any domain.
    if (pattern.includes(".") || pattern.endsWith("*")) return [patternToRegex(pattern)];
    const short = `${patternToRegex(pattern, "[^.]")}(?:${DOMAIN})?`;
    return hasWildcard(pattern) ? [patternToRegex(pattern), short] : [short];
  });
  return alternatives.join("|");
}

/** Returns a regular expression in RE2 syntax that matches the same complete names as compileNamePatterns. */
export function toNameRegex(patterns: readonly string[]): string {
  return patterns
    .flatMap(splitList)
    .map((pattern) => patternToRegex(pattern))
    .join("|");
}

/**
 * Converts one pattern to a regular expression.
 * @param anyChar the expression for a single character matched by a wildcard
 */
function patternToRegex(pattern: string, anyChar = "."): string {
  return parsePattern(pattern)
    .map((part) => (typeof part === "string" ? globToRegex(part, anyChar) : rangesToRegex(part)))
    .join("");
}

function globToRegex(text: string, anyChar: string): string {
  return text.replace(/[\\^$.+()[\]{}|]/g, "\\$&").replace(/[*?]/g, (char) => (char === "*" ? `${anyChar}*` : anyChar));
}

function rangesToRegex(ranges: readonly NumberRange[]): string {
  if (countNames([ranges]) > NUMBERS_MAX) return "[0-9]+";
  return `(?:${ranges.flatMap(expandRange).join("|")})`;
}

/** Splits at commas outside brackets: "node[01-03,05],head1" has two parts. */
export function splitList(pattern: string): string[] {
  return pattern
    .split(/,(?![^[\]]*\])/)
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

function parsePattern(pattern: string): Part[] {
  return pattern.split(LIST_PATTERN).map((text, i) => (i % 2 === 0 ? text : text.split(",").map(parseRange)));
}

function parseRange(text: string): NumberRange {
  const [first = "", last = first] = text.split("-");
  const width = first.length > 1 && first.startsWith("0") ? first.length : undefined;
  return { first: Number(first), last: Number(last), width };
}

/** Tracks all possible matches in parallel, so that no pattern can cause excessive backtracking. */
function matches(parts: readonly Part[], name: string): boolean {
  /** The offsets at which the rest of the name can begin, in ascending order. */
  let starts = [0];
  for (const part of parts) {
    if (typeof part !== "string") starts = matchNumber(part, name, starts);
    else if (hasWildcard(part)) for (const char of part) starts = matchChar(char, name, starts);
    else starts = matchText(part, name, starts);
    if (starts.length === 0) return false;
  }
  return starts.at(-1) === name.length;
}

function matchText(text: string, name: string, starts: readonly number[]): number[] {
  const ends: number[] = [];
  for (const at of starts) if (name.startsWith(text, at)) ends.push(at + text.length);
  return ends;
}

function matchChar(char: string, name: string, starts: readonly number[]): number[] {
  const [first] = starts;
  if (first === undefined) return [];
  const ends: number[] = [];
  if (char === "*") for (let end = first; end <= name.length; end++) ends.push(end);
  else if (char === "?") for (const at of starts) ends.push(at + ((name.codePointAt(at) ?? 0) > 0xffff ? 2 : 1));
  else return matchText(char, name, starts);
  return ends.filter((end) => end <= name.length);
}

function matchNumber(ranges: readonly NumberRange[], name: string, starts: readonly number[]): number[] {
  const ends = new Set<number>();
  for (const at of starts) {
    for (let end = at + 1; end <= at + DIGITS_MAX && isDigit(name[end - 1]); end++) {
      const digits = name.slice(at, end);
      const number = Number(digits);
      if (ranges.some((range) => isInRange(range, digits, number))) ends.add(end);
    }
  }
  return ends.size < 2 ? [...ends] : [...ends].sort((a, b) => a - b);
}

const isDigit = (char = "") => char >= "0" && char <= "9";

function isInRange({ first, last, width }: NumberRange, digits: string, number: number): boolean {
  if (number < first || number > last) return false;
  return width === undefined ? digits === String(number) : digits.length === Math.max(width, String(number).length);
}

/**
 * Expands a host list into names. For example, node[01-03],head1 yields four names.
 * @returns undefined if the list contains wildcards or more than `max` hosts
 */
export function expandHosts(list: string, max: number): string[] | undefined {
  return hasWildcard(list) ? undefined : expandLists(list, max);
}

/**
 * Like expandHosts, but keeps wildcards: node[1-2]* becomes node1* and node2*.
 * @returns undefined if there are more than `max` names
 */
export function expandLists(list: string, max: number): string[] | undefined {
  const patterns = splitList(list).map(parsePattern);
  // Check the count before creating any names, because a few bytes can expand to a billion names.
  if (patterns.reduce((sum, parts) => sum + countNames(parts), 0) > max) return undefined;
  // An empty range such as [2-1] makes the count 0, however large the other lists are.
  const nonEmpty = patterns.filter((parts) => countNames(parts) > 0);
  return nonEmpty.flatMap((parts) =>
    parts.reduce<string[]>(
      (starts, part) => {
        const texts = typeof part === "string" ? [part] : part.flatMap(expandRange);
        return starts.flatMap((start) => texts.map((text) => start + text));
      },
      [""],
    ),
  );
}

const getRangeSize = ({ first, last }: NumberRange) => Math.max(0, last - first + 1);

function countNames(parts: readonly Part[]): number {
  return parts.reduce(
    (count, part) => count * (typeof part === "string" ? 1 : part.reduce((sum, range) => sum + getRangeSize(range), 0)),
    1,
  );
}

function expandRange(range: NumberRange): string[] {
  const { first, width = 0 } = range;
  return Array.from({ length: getRangeSize(range) }, (_, i) => String(first + i).padStart(width, "0"));
}
