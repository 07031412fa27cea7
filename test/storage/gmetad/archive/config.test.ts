import { describe, expect, test } from "vitest";
import { parseArchives } from "../../../../storage/gmetad/archive/archives.js";
import { rrdSchema } from "../../../../storage/gmetad/archive/config.js";

describe("valid configurations", () => {
  test("defaults to gmetad's layout", () => {
    expect(rrdSchema.parse({})).toEqual({
      dir: "rrds",
      mode: "write",
      step: 15_000,
      rras: ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"],
      "case-sensitive-hosts": true,
    });
  });

  test.each(["/run/rrdcached.sock", "unix:/run/rrdcached.sock", "127.0.0.1:42217"])(
    "accepts rrdcached at %s",
    (rrdcached) => {
      expect(rrdSchema.parse({ rrdcached }).rrdcached).toBe(rrdcached);
    },
  );

  test("accepts archives specified in gmetad.conf syntax or as durations", () => {
    const { rras } = rrdSchema.parse({ step: "60s", rras: ["RRA:AVERAGE:0.5:5m:1d", "RRA:MAX:0:60:24"] });
    expect(parseArchives(rras, 60)).toEqual([
      { cf: "AVERAGE", xff: 0.5, pdpCount: 5, rowCount: 288 },
      { cf: "MAX", xff: 0, pdpCount: 60, rowCount: 24 },
    ]);
  });
});

describe("invalid configurations", () => {
  const cases: [name: string, input: unknown, expectedText: string][] = [
    ["an unknown key", { path: "x" }, "path"],
    ["an empty directory", { dir: "" }, "expected a directory path"],
    ["an unknown mode", { mode: "append" }, 'expected \\"write\\" or \\"read\\"'],
    ["a step with a fraction of a second", { step: "1500ms" }, "must be a whole number of seconds"],
    ["a step below a second", { step: "500ms" }, "out of range"],
    ["no archives", { rras: [] }, "at least one archive is required"],
    ["too many archives", { rras: Array(33).fill("RRA:AVERAGE:0.5:1:5") }, "at most 32 archives are allowed"],
    ["an archive without the prefix RRA", { rras: ["AVERAGE:0.5:1:5"] }, "expected RRA:CF:xff:steps:rows"],
    ["an archive without rows", { rras: ["RRA:AVERAGE:0.5:1:0"] }, "Invalid row count 0: value must be positive"],
    [
      "an archive with an unknown function",
      { rras: ["RRA:MEDIAN:0.5:1:5"] },
      "Unrecognized consolidation function MEDIAN",
    ],
    ["a forecast", { rras: ["RRA:HWPREDICT:10:0.1:0.1:5"] }, "can be read but not created"],
    ["a step that does not fit", { rras: ["RRA:AVERAGE:0.5:20s:5"] }, "would truncate"],
    ["an invalid rrdcached address", { rrdcached: "run/rrdcached.sock" }, "expected a socket or an address"],
    ["no averages", { rras: ["RRA:MAX:0.5:1:5"] }, "at least one AVERAGE archive is required"],
  ];
  test.each(cases)("rejects %s", (_, input, expectedText) => {
    expect(rrdSchema.safeParse(input).error?.message).toContain(expectedText);
  });
});
