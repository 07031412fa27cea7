/** Simulated disks, minute by minute: some fill up, and others only seem to. */
import type { SeededRandom } from "../../support/seeded-random.js";

const HOUR = 60;
const DAY = 24 * HOUR;
/** History from before the first warning is possible. */
export const HISTORY_MINUTES = 7 * DAY;
/** Time until which they are observed. */
export const MINUTES = HISTORY_MINUTES + 2.5 * DAY;
/** The following days show whether the last warnings were right. */
const KNOWN_MINUTES = MINUTES + 3 * DAY;

/** Used space in % at a given minute, without noise; above 100, the disk is full. */
type Course = (minute: number) => number;

const between = (random: SeededRandom, least: number, most: number) => least + (most - least) * random.next();
/** Values between 1 and 2 are as likely as between 10 and 20. */
const spread = (random: SeededRandom, least: number, most: number) => least * (most / least) ** random.next();
const normal = (random: SeededRandom) =>
  Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());

/** Some time in the first day after the history. */
const soon = (random: SeededRandom) => HISTORY_MINUTES + random.below(DAY);

export const DISKS = {
  "fills up": (random) => {
    const [start, from, perHour] = [soon(random), between(random, 20, 85), spread(random, 0.5, 12)];
    return (minute) => from + (Math.max(0, minute - start) / HOUR) * perHour;
  },
  "fills ever faster": (random) => {
    const [start, from, perHour] = [soon(random), between(random, 20, 85), spread(random, 0.2, 3)];
    const doubling = between(random, 3, 24) * HOUR;
    return (minute) =>
      from + (perHour * doubling * (2 ** (Math.max(0, minute - start) / doubling) - 1)) / HOUR / Math.LN2;
  },
  "is cleaned up each night": (random) => {
    const [top, freed, varies, at] = [
      between(random, 80, 97),
      between(random, 8, 50),
      between(random, 0, 1.5),
      random.below(DAY),
    ];
    const tops = Array.from({ length: KNOWN_MINUTES / DAY + 2 }, () => top + varies * normal(random));
    const work = spread(random, 2, 24) * HOUR;
    const begins = random.below(DAY - work + 1);
    return (minute) => {
      const [day, sinceCleaned] = [Math.floor((minute + at) / DAY), (minute + at) % DAY];
      return (tops[day] as number) - freed * (1 - Math.min(1, Math.max(0, sinceCleaned - begins) / work));
    };
  },
  jumps: (random) => {
    const [at, from, length] = [soon(random), between(random, 20, 85), spread(random, 1, 40)];
    const by = between(random, 3, 97 - from);
    return (minute) => from + by * Math.min(1, Math.max(0, (minute - at) / length));
  },
  "stays as it is": (random) => {
    const [level, waves] = [between(random, 50, 97), between(random, 0, 0.5)];
    return (minute) => level + waves * Math.sin((minute / DAY) * 2 * Math.PI);
  },
  "is cleaned up, and fuller each time": (random) => {
    const [from, freed, every] = [between(random, 60, 80), between(random, 4, 25), spread(random, 4, 30) * HOUR];
    const perDay = between(random, 0.3, 4);
    return (minute) => from + (minute / DAY) * perDay + freed * ((minute % every) / every);
  },
} satisfies Record<string, (random: SeededRandom) => Course>;

export type DiskKind = keyof typeof DISKS;

export interface MadeDisk {
  readonly kind: DiskKind;
  /** As gmond would send it: with noise, rounded to tenths. */
  readonly usedPercent: (minute: number) => number;
  /** @returns minutes until the disk is full; Infinity if that never happens */
  readonly fullAfter: (minute: number) => number;
}

export function makeDisk(kind: DiskKind, random: SeededRandom): MadeDisk {
  const course: Course = DISKS[kind](random);
  // Some files come and go within minutes, others within the hour.
  const [short, long, lasting] = [between(random, 0, 0.3), between(random, 0, 0.4), between(random, 5, 60)];
  const keeps = Math.exp(-1 / lasting);
  let files = 0;
  const used = Float64Array.from({ length: MINUTES }, (_, minute) => {
    files = keeps * files + long * Math.sqrt(1 - keeps ** 2) * normal(random);
    const noisy = course(minute) + files + short * normal(random);
    return course(minute) >= 100 ? 100 : Math.round(Math.min(100, Math.max(0, noisy)) * 10) / 10;
  });
  return {
    kind,
    usedPercent: (minute) => used[minute] as number,
    fullAfter(minute) {
      for (let at = minute; at < KNOWN_MINUTES; at++) if (course(at) >= 100) return at - minute;
      return Number.POSITIVE_INFINITY;
    },
  };
}
