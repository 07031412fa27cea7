/** Pure functions that shorten long names. Unlike plain truncation, they keep the names distinguishable. */

/** Matches a word or number and any trailing separators. */
const WORD_PATTERN = /(?:\d+|[^\d._-]+|^(?=[._-]))[._-]*/g;

/**
 * Abbreviates names by omitting the words that most of them share, starting from the end: "physics…0042…" for
 * "physics-node-0042-infiniband".
 * @returns only the names that were shortened; all results are distinct, and may exceed `lengthMax` if necessary
 */
export function abbreviateNames(names: readonly string[], lengthMax: number): ReadonlyMap<string, string> {
  const long = [...new Set(names)].filter(({ length }) => length > lengthMax);
  const counts = countOccurrences(long.flatMap((name) => [...new Set(name.match(WORD_PATTERN))]));
  const pairs = long.map((name) => {
    const words: string[] = name.match(WORD_PATTERN) ?? [];
    const order = words.map((word, at) => ({ at, count: counts.get(word) ?? 0 }));
    order.sort((a, b) => b.count - a.count || b.at - a.at);
    const joinWords = () => words.join("").replace(/[._-]*…+/g, "…");
    for (const { at } of order.slice(0, -1)) if (joinWords().length > lengthMax) words[at] = "…";
    return [name, joinWords()] as const;
  });
  const uses = countOccurrences(pairs.map(([, short]) => short));
  return new Map(pairs.filter(([, short]) => uses.get(short) === 1));
}

function countOccurrences(strings: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const text of strings) counts.set(text, (counts.get(text) ?? 0) + 1);
  return counts;
}
