/** Simulates disk usage minute by minute. Some disks fill up, and others only appear to. */
import type { SeededRandom } from "../../support/seeded-random.js";

const HOUR = 60;
const DAY = 24 * HOUR;
/** Length of the history that is simulated before the first warning can occur. */
export const HISTORY_MINUTES = 7 * DAY;
/** The minute at which observation of the disks ends. */
export const OBSERVED_MINUTES = HISTORY_MINUTES + 2.5 * DAY;
/** The total simulated time. The three extra days show whether the final warnings were correct. */
const SIMULATED_MINUTES = OBSERVED_MINUTES + 3 * DAY;

/**
 * Returns the percentage of space used at a given minute, without noise. Values above 100 mean that the disk is full.
 */
type UsageCurve = (minute: number) => number;

const drawUniform = (random: SeededRandom, min: number, max: number) => min + (max - min) * random.next();
/** Draws a log-uniform value: values between 1 and 2 are as likely as values between 10 and 20. */
const drawLogUniform = (random: SeededRandom, min: number, max: number) => min * (max / min) ** random.next();
const drawNormal = (random: SeededRandom) =>
  Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());

/** Picks a time in the first day after the history. */
const pickEarlyMinute = (random: SeededRandom) => HISTORY_MINUTES + random.below(DAY);

export const DISKS = {
  "fills up": (random) => {
    const [start, from, perHour] = [
      pickEarlyMinute(random),
      drawUniform(random, 20, 85),
      drawLogUniform(random, 0.5, 12),
    ];
    return (minute) => from + (Math.max(0, minute - start) / HOUR) * perHour;
  },
  "fills ever faster": (random) => {
    const [start, from, perHour] = [
      pickEarlyMinute(random),
      drawUniform(random, 20, 85),
      drawLogUniform(random, 0.2, 3),
    ];
    const doubling = drawUniform(random, 3, 24) * HOUR;
    return (minute) =>
      from + (perHour * doubling * (2 ** (Math.max(0, minute - start) / doubling) - 1)) / HOUR / Math.LN2;
  },
  "is cleaned up each night": (random) => {
    const [top, freed, varies, at] = [
      drawUniform(random, 80, 97),
      drawUniform(random, 8, 50),
      drawUniform(random, 0, 1.5),
      random.below(DAY),
    ];
    const peaks = Array.from({ length: SIMULATED_MINUTES / DAY + 2 }, () => top + varies * drawNormal(random));
    const work = drawLogUniform(random, 2, 24) * HOUR;
    const startMinute = random.below(DAY - work + 1);
    return (minute) => {
      const [day, sinceCleaned] = [Math.floor((minute + at) / DAY), (minute + at) % DAY];
      return (peaks[day] as number) - freed * (1 - Math.min(1, Math.max(0, sinceCleaned - startMinute) / work));
    };
  },
  jumps: (random) => {
    const [at, from, length] = [pickEarlyMinute(random), drawUniform(random, 20, 85), drawLogUniform(random, 1, 40)];
    const by = drawUniform(random, 3, 97 - from);
    return (minute) => from + by * Math.min(1, Math.max(0, (minute - at) / length));
  },
  "stays as it is": (random) => {
    const [level, waves] = [drawUniform(random, 50, 97), drawUniform(random, 0, 0.5)];
    return (minute) => level + waves * Math.sin((minute / DAY) * 2 * Math.PI);
  },
  "is cleaned up, and fuller each time": (random) => {
    const [from, freed, every] = [
      drawUniform(random, 60, 80),
      drawUniform(random, 4, 25),
      drawLogUniform(random, 4, 30) * HOUR,
    ];
    const perDay = drawUniform(random, 0.3, 4);
    return (minute) => from + (minute / DAY) * perDay + freed * ((minute % every) / every);
  },
} satisfies Record<string, (random: SeededRandom) => UsageCurve>;

export type DiskKind = keyof typeof DISKS;

export interface SimulatedDisk {
  readonly kind: DiskKind;
  /** Returns the usage as gmond would report it: with noise, and rounded to one decimal place. */
  readonly usedPercent: (minute: number) => number;
  /** Returns the minutes until the disk is full, or Infinity if that never happens. */
  readonly fullAfter: (minute: number) => number;
}

/** Simulates a disk of the given kind, with random noise on top of its trend. */
export function makeDisk(kind: DiskKind, random: SeededRandom): SimulatedDisk {
  const curve: UsageCurve = DISKS[kind](random);
  // Some files are created and deleted within minutes, and others within an hour.
  const [short, long, lifetimeMinutes] = [
    drawUniform(random, 0, 0.3),
    drawUniform(random, 0, 0.4),
    drawUniform(random, 5, 60),
  ];
  const retention = Math.exp(-1 / lifetimeMinutes);
  let files = 0;
  const used = Float64Array.from({ length: OBSERVED_MINUTES }, (_, minute) => {
    files = retention * files + long * Math.sqrt(1 - retention ** 2) * drawNormal(random);
    const noisy = curve(minute) + files + short * drawNormal(random);
    return curve(minute) >= 100 ? 100 : Math.round(Math.min(100, Math.max(0, noisy)) * 10) / 10;
  });
  return {
    kind,
    usedPercent: (minute) => used[minute] as number,
    fullAfter(minute) {
      for (let at = minute; at < SIMULATED_MINUTES; at++) if (curve(at) >= 100) return at - minute;
      return Number.POSITIVE_INFINITY;
    },
  };
}
