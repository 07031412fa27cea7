/**
 * Tests a name against a glob pattern, in which * matches any sequence of characters, ? matches a single character, and
 * all other characters match literally. Brackets have no special meaning, because some hosts have names such as
 * node[1-9]. The worst-case running time is proportional to the name length times the pattern length.
 */
export type NameMatcher = (name: string) => boolean;

const SURROGATE = /[\ud800-\udfff]/;

/** Returns whether a pattern contains * or ?. */
export const hasWildcard = (pattern: string): boolean => /[*?]/.test(pattern);

/** Compiles patterns into a function that tests whether a name matches any of them. */
export function compileGlobs(patterns: readonly string[]): NameMatcher {
  const [only] = patterns;
  if (patterns.length === 1 && only !== undefined) return compileGlob(only);
  const names = new Set(patterns.filter((pattern) => !hasWildcard(pattern)));
  const matchers = patterns.filter(hasWildcard).map(compileGlob);
  return (name) => names.has(name) || matchers.some((test) => test(name));
}

/**
 * Compiles one pattern, with fast paths for "*", plain names and "node*". These are the most common, and are tested for
 * each host and trigger.
 */
function compileGlob(pattern: string): NameMatcher {
  if (pattern === "*") return () => true;
  if (!hasWildcard(pattern)) return (name) => name === pattern;
  const start = pattern.slice(0, -1);
  if (pattern.endsWith("*") && !hasWildcard(start)) return (name) => name.startsWith(start);
  const patternChars = [...pattern];
  // Splitting a name costs more than matching it, and is needed only for characters that take two code units.
  return (name) => matches(patternChars, SURROGATE.test(name) ? [...name] : name);
}

function matches(patternChars: readonly string[], nameChars: ArrayLike<string>): boolean {
  let w = 0;
  let g = 0;
  /** The position to backtrack to if the text after the last star does not match. */
  let star = -1;
  let resumeAt = 0;
  while (g < nameChars.length) {
    if (patternChars[w] === "*") {
      star = w++;
      resumeAt = g;
    } else if (w < patternChars.length && (patternChars[w] === "?" || patternChars[w] === nameChars[g])) {
      w++;
      g++;
    } else if (star >= 0) {
      w = star + 1;
      g = ++resumeAt;
    } else {
      return false;
    }
  }
  while (patternChars[w] === "*") w++;
  return w === patternChars.length;
}
