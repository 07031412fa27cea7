/** Finds the known name that is most similar to a mistyped name, for "did you mean" suggestions. */

/** Returns the most similar candidate, or undefined if none is similar enough. */
export function findClosest(name: string, candidates: Iterable<string>): string | undefined {
  // Allow one typo in a short name, and one typo per three letters in a longer name.
  const limit = Math.max(1, Math.floor(name.length / 3));
  const words = splitWords(name);
  const isShortened = (candidate: string) =>
    words.length > 1 && words.every((word) => splitWords(candidate).includes(word));
  let best: string | undefined;
  let bestDistance = limit + 1;
  for (const candidate of candidates) {
    const edits = computeEditDistance(name.toLowerCase(), candidate.toLowerCase(), bestDistance);
    // A name that only omits words still matches, however long those words are: cpu-hot matches cpu-too-hot.
    const distance = edits > limit && isShortened(candidate) ? limit : edits;
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

const splitWords = (name: string) => name.toLowerCase().split(/[-_. ]/);

/**
 * Computes the edit distance, counting insertions, deletions, substitutions and transpositions of adjacent characters.
 * May return `limit` for any larger distance.
 */
export function computeEditDistance(a: string, b: string, limit: number): number {
  if (Math.abs(a.length - b.length) >= limit) return limit;
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1;
      let distance = Math.min(
        (previous[j] as number) + 1,
        (current[j - 1] as number) + 1,
        (previous[j - 1] as number) + cost,
      );
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (swapped) distance = Math.min(distance, (beforePrevious[j - 2] as number) + 1);
      current.push(distance);
    }
    beforePrevious = previous;
    previous = current;
  }
  return previous[b.length] as number;
}
