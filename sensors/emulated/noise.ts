/** Deterministic noise: numbers that look random, but depend only on the arguments. */

/** Hashes up to four 32-bit integers to a number in [0, 1). */
export function noise(a: number, b = 0, c = 0, d = 0): number {
  let hash = Math.imul(a ^ 0x9e3779b9, 0x85ebca6b);
  hash = Math.imul((hash ^ (hash >>> 13)) + b, 0xc2b2ae35);
  hash = Math.imul((hash ^ (hash >>> 16)) + c, 0x27d4eb2f);
  hash = Math.imul((hash ^ (hash >>> 15)) + d, 0x165667b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return ((hash ^ (hash >>> 13)) >>> 0) / 2 ** 32;
}

/** Returns a number in [0, 1) that moves smoothly to a new value in each period. */
export function smoothNoise(a: number, b: number, timeMs: number, periodMs: number): number {
  const period = Math.floor(timeMs / periodMs);
  const fraction = timeMs / periodMs - period;
  const weight = fraction * fraction * (3 - 2 * fraction);
  return noise(a, b, period) * (1 - weight) + noise(a, b, period + 1) * weight;
}
