import { expect, test } from "vitest";
import { sameBytes } from "../../../../core/wire/ganglia/xml/characters.js";

const viewOf = (bytes: Uint8Array) => new DataView(bytes.buffer);

test.each([
  ["letters", 0x61],
  ["zeros, which differ from -0 in one bit", 0],
  ["bytes that are NaN as a double", 0xff],
])("any length of %s equals itself, and no single difference is missed", (_, byte) => {
  for (let length = 0; length <= 33; length++) {
    const kept = viewOf(new Uint8Array(1 + length).fill(byte));
    for (let changed = 0; changed < length + 4; changed++) {
      const bytes = new Uint8Array(length + 4).fill(byte).with(changed, byte ^ 0x80);
      const isOutside = changed < 3 || changed >= 3 + length;
      expect(sameBytes(viewOf(bytes), 3, kept, 1, length), `byte ${changed} of ${length}`).toBe(isOutside);
    }
  }
});

test("bytes beyond the end of the document are different", () => {
  expect(sameBytes(viewOf(new Uint8Array(15)), 0, viewOf(new Uint8Array(16)), 0, 16)).toBe(false);
});
