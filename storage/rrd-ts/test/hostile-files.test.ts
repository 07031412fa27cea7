import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SeededRandom } from "../../../test/support/seeded-random.js";
import { COMMANDS } from "./support/file-commands.js";
import { createPipe, type PipeResponse } from "./support/our-pipe.js";

let directory: string;
let send: (line: string) => PipeResponse;
let validFile: Buffer;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
  send = createPipe(directory);
  send("create x.rrd --start 999999960 --step 15 DS:a:GAUGE:120:U:U RRA:AVERAGE:0.5:1:5 RRA:MAX:0.5:3:4");
  validFile = readFileSync(join(directory, "x.rrd"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function runAllCommands(bytes: Uint8Array): string[] {
  return COMMANDS.map((command) => {
    writeFileSync(join(directory, "x.rrd"), bytes);
    return send(command).result;
  });
}

/** Returns a copy of the valid file with the given bytes written at an offset. */
function patchFile(offset: number, bytes: Uint8Array): Buffer {
  const copy = Buffer.from(validFile);
  copy.set(bytes, offset);
  return copy;
}

const encodeUint64 = (count: bigint) => new Uint8Array(new BigUint64Array([count]).buffer);

describe("damaged files", () => {
  test("every command rejects a file that is truncated at any offset", () => {
    for (let length = 0; length < validFile.length; length += 7) {
      for (const result of runAllCommands(validFile.subarray(0, length)))
        expect(result, `truncated at ${length}`).toMatch(/^ERROR: 'x.rrd' is/);
    }
  });

  test("accepts a file with trailing bytes", () => {
    expect(runAllCommands(Buffer.concat([validFile, Buffer.alloc(100)]))).toEqual(COMMANDS.map(() => "OK"));
  });

  const corruptions: [name: string, bytes: () => Buffer, message: RegExp][] = [
    ["a wrong magic number", () => patchFile(0, Buffer.from("RRX")), /'x.rrd' is not an RRD file/],
    [
      "the layout of another architecture",
      () => patchFile(16, encodeUint64(0n)),
      /This RRD was created on another architecture/,
    ],
    [
      "the layout of 32-bit ARM",
      () => patchFile(24, encodeUint64((2n << 32n) + 1n)),
      /another architecture: run "rrdtool dump" on 'x.rrd' there/,
    ],
    ["a newer version", () => patchFile(4, Buffer.from("0006")), /can't handle RRD file version 0006/],
    ["an invalid version", () => patchFile(4, Buffer.from("abcd")), /can't handle RRD file version abcd/],
    ["no data source", () => patchFile(24, encodeUint64(0n)), /damaged: it has 0 data sources/],
    ["a huge number of data sources", () => patchFile(24, encodeUint64(2n ** 63n)), /is too small/],
    ["a huge number of archives", () => patchFile(32, encodeUint64(2n ** 64n - 1n)), /is too small/],
    ["a step of 0", () => patchFile(40, encodeUint64(0n)), /damaged: its step is 0 s/],
    ["a huge step", () => patchFile(40, encodeUint64(2n ** 60n)), /damaged: its step is/],
    ["an unknown type", () => patchFile(148, Buffer.from("GAUGX")), /data source 0 has unknown type 'GAUGX'/],
    ["an unknown function", () => patchFile(248, Buffer.from("MEDIAN\0")), /unknown consolidation function 'MEDIAN'/],
    ["no rows", () => patchFile(272, encodeUint64(0n)), /archive 0 has 0 rows/],
    ["a huge number of rows", () => patchFile(272, encodeUint64(2n ** 62n)), /archive 0 has/],
    [
      "more rows than fit its size",
      () => patchFile(272, encodeUint64(2n ** 31n)),
      /is too small \(should be \d+ bytes\)/,
    ],
    ["0 steps per row", () => patchFile(280, encodeUint64(0n)), /archive 0 has 5 rows of 0 steps/],
  ];
  test.each(corruptions)("rejects a file with %s", (_, bytes, message) => {
    for (const result of runAllCommands(bytes())) expect(result).toMatch(message);
  });

  test("rejects a row pointer past the end of its archive", () => {
    // The pointer is the last word before the rows. There are 5 + 4 rows, each with one value.
    for (const result of runAllCommands(patchFile(validFile.length - 8 * 9 - 8, encodeUint64(4n)))) {
      expect(result).toMatch(/damaged: archive 1 is at row 4 of 4/);
    }
  });

  test.each(Array.from({ length: 20 }, (_, i) => i + 1))("handles random bytes without crashing (seed %d)", (seed) => {
    const random = new SeededRandom(seed);
    const boundaryBytes = Uint8Array.of(0, 1, 255, 127, 128, 0xf8);
    for (let i = 0; i < 10; i++) {
      const bytes = Buffer.from(validFile);
      for (let k = 1 + random.below(6); k > 0; k--) {
        bytes[random.below(bytes.length)] = random.chance(0.5) ? random.below(256) : random.pick([...boundaryBytes]);
      }
      for (const result of runAllCommands(bytes)) expect(result).toMatch(/^(OK$|ERROR: )/);
    }
  });

  test("rejects a directory", () => {
    expect(send("info .").result).toMatch(/^ERROR: /);
    expect(send("update . 1000000500:1").result).toBe("ERROR: opening '.': Is a directory");
  });

  test("rejects an oversized query before allocating memory", () => {
    writeFileSync(join(directory, "x.rrd"), validFile);
    expect(send("fetch x.rrd AVERAGE -s 999999960 -e 99999999999").result).toMatch(
      /rows were requested, expected at most/,
    );
  });
});
