import { describe, expect, it } from "vitest";
import { decodeText, equalsText, TextCache } from "../../../../core/wire/ganglia/text.js";
import { SeededRandom } from "../../../support/seeded-random.js";

const toBytes = (...bytes: number[]) => Uint8Array.from(bytes);
const decode = (bytes: Uint8Array) => decodeText(bytes, 0, bytes.length);

describe("decodeText", () => {
  it.each([
    ["", ""],
    ["plain ASCII", "plain ASCII"],
    ["two bytes: é ß", "two bytes: é ß"],
    ["three bytes: 中 €", "three bytes: 中 €"],
    ["four bytes: 𝔊 🖥", "four bytes: 𝔊 🖥"],
    ["\u0000\u001f\u007f\u0080\uffff", "\u0000\u001f\u007f\u0080\uffff"],
  ])("decodes valid UTF-8: %j", (text, expected) => {
    expect(decode(new TextEncoder().encode(text))).toBe(expected);
  });

  it.each([
    ["a lone lead byte", toBytes(0x41, 0xe9), "A\u00e9"],
    ["a lone continuation byte", toBytes(0x80, 0x41), "\u0080A"],
    ["a truncated sequence", toBytes(0xe4, 0xb8), "\u00e4\u00b8"],
    ["an overlong slash", toBytes(0xc0, 0xaf), "\u00c0\u00af"],
    ["an overlong three-byte sequence", toBytes(0xe0, 0x80, 0xaf), "\u00e0\u0080\u00af"],
    ["an overlong four-byte sequence", toBytes(0xf0, 0x80, 0x80, 0xaf), "\u00f0\u0080\u0080\u00af"],
    ["a lone surrogate", toBytes(0xed, 0xa0, 0x80), "\u00ed\u00a0\u0080"],
    ["beyond U+10FFFF", toBytes(0xf4, 0x90, 0x80, 0x80), "\u00f4\u0090\u0080\u0080"],
    ["valid UTF-8 before an invalid byte", toBytes(0xc3, 0xa9, 0xff), "\u00c3\u00a9\u00ff"],
  ])("decodes the whole string as Latin-1 because of %s", (_name, bytes, expected) => {
    expect(decode(bytes)).toBe(expected);
  });

  it("agrees with TextDecoder on random bytes (seed 7)", () => {
    const random = new SeededRandom(7);
    const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
    const alphabet = [0x41, 0xc3, 0xa9, 0xe2, 0x82, 0xac, 0xf0, 0x9f, 0x96, 0xa5, 0xed, 0xf4, 0x8f];
    let valid = 0;
    for (let i = 0; i < 20_000; i++) {
      const bytes = Uint8Array.from({ length: random.below(7) }, () => random.pick(alphabet));
      let expected: string;
      try {
        expected = strict.decode(bytes);
        valid++;
      } catch {
        expected = Buffer.from(bytes).toString("latin1");
      }
      expect(decode(bytes)).toBe(expected);
    }
    expect(valid).toBeGreaterThan(1_000);
  });

  it("decodes a string longer than the function argument limit", () => {
    const text = "é".repeat(300_000);
    expect(decode(new TextEncoder().encode(text))).toBe(text);
  });
});

describe("isText", () => {
  const bytes = new TextEncoder().encode("xload_onex");

  it.each([
    ["load_one", true],
    ["load_onf", false],
    ["load_on", false],
    ["load_one1", false],
    ["", false],
  ])("compares a byte range with the string %j", (text, expected) => {
    expect(equalsText(bytes, 1, 9, text)).toBe(expected);
  });

  it("returns false for a non-ASCII string", () => {
    expect(equalsText(toBytes(0xe9), 0, 1, "\u00e9")).toBe(false);
  });
});

describe("TextCache", () => {
  it("returns the correct string even if a different one was cached", () => {
    const cache = new TextCache(1);
    const texts = ["load_one", "load_five", "é", "", "load_one", "x".repeat(100), "load_one"];
    const given = texts.map((text) => {
      const bytes = new TextEncoder().encode(text);
      return cache.decode(bytes, 0, bytes.length);
    });
    expect(given).toEqual(texts);
  });

  it("rejects a slot count that is not a power of two", () => {
    expect(() => new TextCache(3)).toThrow("BUG: 3 is not a power of two");
  });
});
