/** Tests updating files that belong to another user. Requires root. */
import { chmodSync, constants, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { RrdFleet } from "../../bulk/fleet.js";
import { type RrdFile, withRrdFile } from "../../file/rrd-file.js";
import { createPipe, type PipeResponse } from "../support/our-pipe.js";

const GMETAD_ARCHIVES = "RRA:AVERAGE:0.5:1:97 RRA:AVERAGE:0.5:4:40 RRA:AVERAGE:0.5:40:20";
const START = 999_999_999;

let directory: string;
let send: (line: string) => PipeResponse;
const getPath = (name: string) => join(directory, name);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
  send = createPipe(directory);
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

describe("file updates", () => {
  test.skipIf(process.geteuid?.() !== 0)("updates a writable file that belongs to another user", () => {
    send(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
    const { update } = createFleet("x.rrd");
    chmodSync(directory, 0o755);
    chmodSync(getPath("x.rrd"), 0o666);
    process.seteuid?.(65_534);
    try {
      expect(() => openSync(getPath("x.rrd"), constants.O_RDWR | constants.O_NOATIME)).toThrow("EPERM");
      expect(update("x.rrd", [START + 15], [1])).toBe(1);
    } finally {
      process.seteuid?.(0);
    }
    expect(update("x.rrd", [START + 30], [2])).toBe(1);
  });
});
