import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { parseArchives } from "../../../../storage/gmetad/archive/archives.js";
import { RrdArchive, type RrdArchiveOptions } from "../../../../storage/gmetad/archive/rrd-archive.js";
import { createPipe } from "../../../../storage/rrd-ts/test/support/our-pipe.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { RRAS, START_S, STEP_S } from "./rrd-samples.js";

/** The file that stores the series KEY, relative to the archive's directory. */
export const RRD_FILE = "khab/Node1/load_one.rrd";

/** Creates a function that opens archives, along with the clock and the list of warnings that those archives share. */
export function createArchiveFixture() {
  const clock = new VirtualClock();
  const warnings: string[] = [];
  const open = (directory: string, overrides: Partial<RrdArchiveOptions> = {}) =>
    new RrdArchive({
      directory,
      mode: "write",
      stepS: STEP_S,
      getArchives: (stepS) => parseArchives(RRAS, stepS),
      lowerCaseHosts: false,
      clock,
      log: { info: () => {}, warn: (message) => warnings.push(message) },
      random: () => 0,
      ...overrides,
    });
  return { clock, warnings, open };
}

/** Creates an empty directory that is removed when the current test finishes. */
export function createArchiveDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "grate-rrd-archive-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Returns the rows of the finest archive in RRD_FILE as "offset:value", with offsets in seconds after START_S. */
export function fetchFinestRows(directory: string, fromS: number, toS: number): string {
  const send = createPipe(directory);
  return send(`fetch ${RRD_FILE} AVERAGE -s ${START_S + fromS} -e ${START_S + toS - 1} -r 1`)
    .output.split("\n")
    .filter((line) => /^\d/.test(line.trim()))
    .map((line) => line.trim().split(": "))
    .map(([time, value]) => `${Number(time) - START_S}:${value === "-nan" ? "-" : Number(value)}`)
    .join(" ");
}
