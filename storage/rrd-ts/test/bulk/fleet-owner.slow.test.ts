/** Updates files that belong to another user. Needs root. */
import { chmodSync, constants, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { RrdFleet } from "../../bulk/fleet.js";
import { type RrdFile, withRrdFile } from "../../file/rrd-file.js";
import { type Answer, ourPipe } from "../support/our-pipe.js";

const GMETAD = "RRA:AVERAGE:0.5:1:97 RRA:AVERAGE:0.5:4:40 RRA:AVERAGE:0.5:40:20";
const START = 999_999_999;

let directory: string;
let answer: (line: string) => Answer;
const path = (name: string) => join(directory, name);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
  answer = ourPipe(directory);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Returns a fleet for files like this one, and a function that updates a file without other writers. */
function fleetOf(name: string) {
  const fleet = withRrdFile(path(name), "r", name, (file: RrdFile) => new RrdFleet(file.header));
  const known = new Map<string, number>();
  const update = (file: string, timesS: ArrayLike<number>, values: ArrayLike<number>, count?: number) => {
    const taken = fleet.updateMany(path(file), known.get(file) ?? START, timesS, values, count);
    known.set(file, fleet.lastUpdateS);
    return taken;
  };
  return { fleet, update };
}

describe("updates of a file", () => {
  test.skipIf(process.geteuid?.() !== 0)("a writable file of another user is updated", () => {
    answer(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD}`);
    const { update } = fleetOf("x.rrd");
    chmodSync(directory, 0o755);
    chmodSync(path("x.rrd"), 0o666);
    process.seteuid?.(65_534);
    try {
      expect(() => openSync(path("x.rrd"), constants.O_RDWR | constants.O_NOATIME)).toThrow("EPERM");
      expect(update("x.rrd", [START + 15], [1])).toBe(1);
    } finally {
      process.seteuid?.(0);
    }
    expect(update("x.rrd", [START + 30], [2])).toBe(1);
  });
});
