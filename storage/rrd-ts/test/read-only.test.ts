/** Tests that rrdtool files with forecasts or computed data sources can be read but not written. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { createPipe, type PipeResponse } from "./support/our-pipe.js";
import { isSameDump } from "./support/same-dump.js";

const FIXTURES = resolve(import.meta.dirname, "fixtures/read-only");
const readFixture = (name: string) => readFileSync(join(FIXTURES, name), "utf8");

describe("read-only files", () => {
  let directory: string;
  let send: (line: string) => PipeResponse;
  beforeEach(() => {
    vi.stubEnv("TZ", "UTC");
    directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
    cpSync(FIXTURES, directory, { recursive: true });
    send = createPipe(directory);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true, force: true });
  });

  describe.each(["forecast", "multiplicative", "reach"])("%s.rrd", (name) => {
    test("info, dump and fetch print the same output as rrdtool", () => {
      expect(send(`info ${name}.rrd`).output).toBe(readFixture(`${name}.info.txt`));
      expect(isSameDump(send(`dump ${name}.rrd`).output, readFixture(`${name}.dump.xml`))).toBe(true);
      const { output, result } = send(`fetch ${name}.rrd AVERAGE -s 999999960 -e 1000000305`);
      expect(output + (result === "OK" ? "" : `${result}\n`)).toBe(readFixture(`${name}.fetch.txt`));
    });

    test("rejects an update and leaves the file unchanged", () => {
      const before = readFileSync(join(directory, `${name}.rrd`));
      expect(send(`update ${name}.rrd 1000000500:1:2`).result).toMatch(
        /^ERROR: .* can be read but not updated$|such files can be read but not updated$/,
      );
      expect(readFileSync(join(directory, `${name}.rrd`)).equals(before)).toBe(true);
    });
  });

  test.each([
    [
      "DS:a:COMPUTE:1,2,+ RRA:AVERAGE:0.5:1:5",
      "COMPUTE data sources can be read but not created: expected another type",
    ],
    [
      "DS:a:GAUGE:5:U:U RRA:HWPREDICT:10:0.1:0.1:5",
      "HWPREDICT archives can be read but not created: expected AVERAGE, MIN, MAX or LAST",
    ],
    ["--template x.rrd DS:a:GAUGE:5:U:U", "--template is not supported: expected DS: and RRA: definitions"],
    ["-d unix:/x DS:a:GAUGE:5:U:U RRA:LAST:0:1:1", "--daemon is not supported: files must be accessed directly"],
  ])("rejects the create command with %s", (words, message) => {
    expect(send(`create new.rrd ${words}`).result).toBe(`ERROR: ${message}`);
  });

  test.each([
    ["-d a:COMPUTE", "COMPUTE data sources can be read but not created: expected another type"],
    ["-h a:-5", "invalid arguments for heartbeat"],
    ["--alpha 0.2", "--alpha is not supported: forecast archives can be read but not changed"],
    ["DELRRA:0", "adding and removing data sources and archives is not supported: 'DELRRA:0'"],
  ])("rejects the tune command with %s and leaves the file unchanged", (words, message) => {
    const before = readFileSync(join(directory, "forecast.rrd"));
    expect(send(`tune forecast.rrd ${words}`).result).toBe(`ERROR: ${message}`);
    expect(readFileSync(join(directory, "forecast.rrd")).equals(before)).toBe(true);
  });
});
