import { expect, test } from "vitest";
import { areBytesEqual } from "../../../../core/wire/ganglia/xml/characters.js";

const toDataView = (bytes: Uint8Array) => new DataView(bytes.buffer);

test.each([
  ["letters", 0x61],
  ["zeros, which differ from -0 in one bit", 0],
  ["bytes that are NaN as a double", 0xff],
])("matches equal runs of any length and detects every single difference: %s", (_, byte) => {
  for (let length = 0; length <= 33; length++) {
    const original = toDataView(new Uint8Array(1 + length).fill(byte));
    for (let changed = 0; changed < length + 4; changed++) {
      const bytes = new Uint8Array(length + 4).fill(byte).with(changed, byte ^ 0x80);
      const isOutside = changed < 3 || changed >= 3 + length;
      expect(areBytesEqual(toDataView(bytes), 3, original, 1, length), `byte ${changed} of ${length}`).toBe(isOutside);
    }
  }
});

test("treats bytes beyond the end of the document as different", () => {
  expect(areBytesEqual(toDataView(new Uint8Array(15)), 0, toDataView(new Uint8Array(16)), 0, 16)).toBe(false);
});
