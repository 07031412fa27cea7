import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach } from "vitest";
import { RrdFleet } from "../../bulk/fleet.js";
import { type RrdFile, withRrdFile } from "../../file/rrd-file.js";
import { createPipe, type PipeResponse } from "../support/our-pipe.js";

export const GMETAD_ARCHIVES = "RRA:AVERAGE:0.5:1:97 RRA:AVERAGE:0.5:4:40 RRA:AVERAGE:0.5:40:20";
export const START = 999_999_999;

/** Gives each test an empty directory, and returns functions that work on the files in it. */
export function useFleetDirectory() {
  let directory: string;
  let pipe: (line: string) => PipeResponse;
  const getPath = (name: string) => join(directory, name);

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
    pipe = createPipe(directory);
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  /**
   * Creates a fleet from the definition of the given file. Also returns an update function that assumes there are no
   * other writers.
   */
  function createFleet(name: string) {
    const fleet = withRrdFile(getPath(name), "r", name, (file: RrdFile) => new RrdFleet(file.header));
    const lastUpdates = new Map<string, number>();
    const update = (file: string, timesS: ArrayLike<number>, values: ArrayLike<number>, count?: number) => {
      const outcome = fleet.updateMany(getPath(file), lastUpdates.get(file) ?? START, timesS, values, count);
      lastUpdates.set(file, fleet.lastUpdateS);
      return outcome;
    };
    return { fleet, update };
  }

  return { send: (line: string) => pipe(line), getPath, createFleet };
}
