/** Tests that a bulk update produces the same bytes as individual text updates. */
import { copyFileSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { beforeEach, describe, expect, test } from "vitest";
import { SeededRandom } from "../../../../test/support/seeded-random.js";
import { parseNumber } from "../../arithmetic/number-text.js";
import { toReading } from "../../arithmetic/reading-value.js";
import type { RrdFleet } from "../../bulk/fleet.js";
import { createRrdFile } from "../../file/create-file.js";
import { withRrdFile } from "../../file/rrd-file.js";
import { findDifference } from "../support/rrd-file.js";
import { GMETAD_ARCHIVES, START, useFleetDirectory } from "./fleet-support.js";

const { send, getPath, createFleet } = useFleetDirectory();

/** Returns a random number drawn from the kinds of values that occur in metrics. */
function randomNumber(random: SeededRandom): number {
  switch (random.below(8)) {
    case 0:
      return random.below(1_000_000);
    case 1:
      return random.below(10_000) / 100;
    case 2:
      return random.below(100_000) / 1_000;
    case 3:
      return -random.below(1e9) / 1e6;
    case 4:
      return random.next() * 1e4;
    case 5:
      return random.next() * 1e-9;
    case 6:
      return Number.NaN;
    default:
      return random.pick([0, -0, 1e22, 123456789012345680000, 1e-300, Number.POSITIVE_INFINITY, 0.1, 2 ** 53]);
  }
}

const formatValue = (value: number) =>
  Number.isNaN(value) ? "U" : Object.is(value, -0) ? "-0" : String(value).replace("Infinity", "inf");

describe("numeric readings", () => {
  test("converting a number directly matches formatting and parsing it, for 20,000 random numbers", () => {
    const random = new SeededRandom(1);
    for (let i = 0; i < 20_000; i++) {
      const value = randomNumber(random);
      const expected = formatValue(value) === "U" ? Number.NaN : parseNumber(formatValue(value), "");
      expect(Object.is(toReading(value), expected), `${value} is ${toReading(value)}, expected ${expected}`).toBe(true);
    }
  });
});

describe("spills", () => {
  test.each(Array.from({ length: 12 }, (_, i) => i + 1))(
    "a spill produces the same file as individual updates (seed %d)",
    (seed) => {
      const random = new SeededRandom(seed);
      const dsCount = random.pick([1, 1, 2, 3]);
      const limits = random.pick(["U:U", "0:1000"]);
      const sources = Array.from(
        { length: dsCount },
        (_, i) => `DS:d${i}:GAUGE:${random.pick([30, 120])}:${limits}`,
      ).join(" ");
      expect(send(`create one.rrd --start ${START} --step 15 ${sources} ${GMETAD_ARCHIVES}`).result).toBe("OK");
      copyFileSync(getPath("one.rrd"), getPath("many.rrd"));
      const { fleet, update } = createFleet("many.rrd");
      let timeS = START;
      let acceptedCount = 0;
      for (let spill = 0; spill < 8; spill++) {
        const times: number[] = [];
        const values: number[] = [];
        for (let i = random.pick([1, 2, 40, 40, 40, 200]); i > 0; i--) {
          timeS += random.pick([15, 15, 15, 15, 14, 16, 1, 31, 200, 0, -3]);
          times.push(timeS);
          const row = Array.from({ length: dsCount }, () => randomNumber(random));
          values.push(...row);
          send(`update -s one.rrd ${timeS}:${row.map(formatValue).join(":")}`);
        }
        acceptedCount += update("many.rrd", Float64Array.from(times), Float64Array.from(values));
        expect(
          findDifference(readFileSync(getPath("many.rrd")), readFileSync(getPath("one.rrd"))),
          `spill ${spill}`,
        ).toBeUndefined();
      }
      expect(fleet.externalUpdateCount).toBe(0);
      expect(acceptedCount).toBeGreaterThan(20);
    },
  );

  test("files in the same fleet do not affect each other", () => {
    send(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
    const { fleet, update } = createFleet("x.rrd");
    const names = Array.from({ length: 300 }, (_, i) => `f${i}.rrd`);
    for (const name of names) createRrdFile(getPath(name), fleet.definition, START, () => 0);
    for (let spill = 0; spill < 3; spill++) {
      for (const [i, name] of names.entries()) {
        const times = [1, 2, 3].map((k) => START + 45 * spill + 15 * k);
        update(name, times, [i, i + spill, i * 2]);
      }
    }
    for (const [i, name] of names.entries()) {
      send(`create one.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
      for (let spill = 0; spill < 3; spill++) {
        const times = [1, 2, 3].map((k) => START + 45 * spill + 15 * k);
        send(`update one.rrd ${times[0]}:${i} ${times[1]}:${i + spill} ${times[2]}:${i * 2}`);
      }
      expect(readFileSync(getPath(name)).equals(readFileSync(getPath("one.rrd"))), name).toBe(true);
    }
    expect(fleet.externalUpdateCount).toBe(0);
  });
});

describe("file updates", () => {
  test.each(["GAUGE", "DCOUNTER"])("writes only the requested number of samples and ignores the rest (%s)", (type) => {
    send(`create one.rrd --start ${START} --step 15 DS:sum:${type}:120:U:U ${GMETAD_ARCHIVES}`);
    copyFileSync(getPath("one.rrd"), getPath("many.rrd"));
    send(`update one.rrd ${START + 15}:1 ${START + 30}:2`);
    const { fleet, update } = createFleet("many.rrd");
    const times = Float64Array.of(START + 15, START + 30, START + 45);
    expect(update("many.rrd", times, Float64Array.of(1, 2, 3), 2)).toBe(2);
    expect(fleet.lastUpdateS).toBe(START + 30);
    expect(findDifference(readFileSync(getPath("many.rrd")), readFileSync(getPath("one.rrd")))).toBeUndefined();
  });

  test("leaves the access time unchanged", () => {
    send(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
    const { update } = createFleet("x.rrd");
    utimesSync(getPath("x.rrd"), 1_000_000_000, 1_700_000_000);
    update("x.rrd", [START + 15], [1]);
    expect(statSync(getPath("x.rrd")).atimeMs).toBe(1_000_000_000_000);
  });
});

describe("counter spills", () => {
  test.each(["COUNTER", "DERIVE", "ABSOLUTE", "DCOUNTER", "DDERIVE"])(
    "a spill produces the same file as individual updates: %s",
    (type) => {
      send(`create one.rrd --start ${START} --step 15 DS:sum:${type}:120:U:U ${GMETAD_ARCHIVES}`);
      copyFileSync(getPath("one.rrd"), getPath("many.rrd"));
      const { update } = createFleet("many.rrd");
      for (let spill = 0; spill < 3; spill++) {
        const values = [5, 100, 250, Number.NaN, 90, 2 ** 40, 2 ** 40 + 7, 12];
        const times = values.map((_, i) => START + 1 + 15 * (8 * spill + i));
        for (const [i, value] of values.entries()) send(`update one.rrd ${times[i]}:${formatValue(value)}`);
        update("many.rrd", times, values);
        expect(findDifference(readFileSync(getPath("many.rrd")), readFileSync(getPath("one.rrd")))).toBeUndefined();
      }
    },
  );

  test("rounds fractional counter values and stores negative ones as unknown", () => {
    send(`create one.rrd --start ${START} --step 15 DS:sum:COUNTER:120:U:U ${GMETAD_ARCHIVES}`);
    copyFileSync(getPath("one.rrd"), getPath("many.rrd"));
    send(`update one.rrd ${START + 15}:10 ${START + 30}:21 ${START + 45}:U`);
    createFleet("many.rrd").update("many.rrd", [START + 15, START + 30, START + 45], [10.4, 20.6, -5]);
    expect(findDifference(readFileSync(getPath("many.rrd")), readFileSync(getPath("one.rrd")))).toBeUndefined();
  });
});

describe("external changes", () => {
  let fleet: RrdFleet;
  let spill: ReturnType<typeof createFleet>["update"];
  beforeEach(() => {
    send(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
    ({ fleet, update: spill } = createFleet("x.rrd"));
    spill("x.rrd", [START + 15], [1]);
  });
  const update = (timeS: number, value: number) => spill("x.rrd", [timeS], [value]);

  test("preserves and counts updates made by other programs, and resumes from the updated state", () => {
    send(`update x.rrd ${START + 30}:2 ${START + 45}:3`);
    expect(update(START + 40, 9)).toBe(0);
    expect(update(START + 60, 4)).toBe(1);
    expect(fleet.externalUpdateCount).toBe(1);
    send(`create one.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
    for (const [i, value] of [1, 2, 3, 4].entries()) send(`update one.rrd ${START + 15 * (i + 1)}:${value}`);
    expect(findDifference(readFileSync(getPath("x.rrd")), readFileSync(getPath("one.rrd")))).toBeUndefined();
  });

  test("does not modify a file that was replaced by one with a different definition", () => {
    send(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:121:U:U ${GMETAD_ARCHIVES}`);
    const before = readFileSync(getPath("x.rrd"));
    expect(() => update(START + 30, 2)).toThrow("now has different data sources or archives");
    expect(readFileSync(getPath("x.rrd")).equals(before)).toBe(true);
    expect(withRrdFile(getPath("x.rrd"), "r", "x", ({ header }) => fleet.matchesHeader(header))).toBe(false);
  });

  test("reports a missing, truncated or damaged file", () => {
    const good = readFileSync(getPath("x.rrd"));
    writeFileSync(getPath("x.rrd"), good.subarray(0, 700));
    expect(() => update(START + 30, 2)).toThrow("is too small");
    rmSync(getPath("x.rrd"));
    expect(() => update(START + 30, 2)).toThrow("No such file or directory");
    const damaged = Buffer.from(good);
    damaged.writeBigUInt64LE(97n, 1000 - 24);
    writeFileSync(getPath("x.rrd"), damaged);
    expect(() => update(START + 30, 2)).toThrow("archive 0 is at row 97 of 97");
    writeFileSync(getPath("x.rrd"), good);
    expect(update(START + 30, 2)).toBe(1);
  });
});
