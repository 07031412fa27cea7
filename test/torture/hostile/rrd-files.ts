/** Simulates an attacker who can write to the RRD directory. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SeededRandom } from "../../support/seeded-random.js";
import { CALM_HOSTS } from "./site.js";

const MUTATION_ALPHABET = Buffer.from("RRD\0\0\0\0\u007f\u00ff\u00f0AVERAGEGAUGE0003", "latin1");
/** The host whose files are never corrupted. */
const SPARED_HOST = CALM_HOSTS[0] as string;

/**
 * Corrupts a random RRD file, or replaces it with a FIFO, a link or a directory.
 * @returns the file's host and metric, or undefined if there are no files yet
 */
export function corruptRrdFile(random: SeededRandom, directory: string): { host: string; metric: string } | undefined {
  const host = random.pick(CALM_HOSTS.filter((name) => name !== SPARED_HOST));
  const metric = random.pick(["load", "temp", "power"]);
  const folder = join(directory, "calm", host);
  const file = join(folder, `${metric}.rrd`);
  const intact = readIntactFile(directory);
  if (intact === undefined) return undefined;
  mkdirSync(folder, { recursive: true });
  rmSync(file, { recursive: true, force: true });
  const kind = random.below(40);
  if (kind === 0) execFileSync("mkfifo", [file]);
  else if (kind === 1) symlinkSync(random.pick(["/dev/zero", "/etc/passwd", file]), file);
  else if (kind === 2) mkdirSync(file);
  else if (kind < 6) writeFileSync(file, intact.subarray(0, random.below(intact.length)));
  else writeFileSync(file, random.mutate(intact, MUTATION_ALPHABET));
  return { host, metric };
}

function readIntactFile(directory: string): Buffer | undefined {
  const folder = join(directory, "calm", SPARED_HOST);
  try {
    const [name] = readdirSync(folder).filter((each) => each.endsWith(".rrd"));
    return name === undefined ? undefined : readFileSync(join(folder, name));
  } catch {
    return undefined;
  }
}
