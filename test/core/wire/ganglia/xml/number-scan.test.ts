import { describe, expect, it } from "vitest";
import { countDecimals, DECIMALS_SHORTEST, parseNumber } from "../../../../../core/model/hosts/number-text.js";
import { NumberScanner } from "../../../../../core/wire/ganglia/xml/number-scan.js";
import { SeededRandom } from "../../../../support/seeded-random.js";

const scan = new NumberScanner();
const quote = (text: string) => Buffer.from(`"${text}" `);

/** Returns the result of scan(), or undefined if it rejects the text. */
function scanText(text: string) {
  return scan.scan(quote(text), 1) ? [scan.value, scan.decimals, scan.end] : undefined;
}

describe("NumberScanner.scan", () => {
  it.each(["0", "-0", "7", "-12", "0.5", "0.00", "-0.0010", "123456789012345", "1.00000000000000", "999999999999.999"])(
    "accepts %s",
    (text) => {
      expect(scanText(text)).toEqual([Number(text), countDecimals(text), text.length + 1]);
    },
  );

  it.each(["", "-", ".", ".5", "5.", "00", "01", "-01.5", "+1", "1e5", "1.2.3", "1-", "--1", " 1", "1 ", "nan", "1,5"])(
    "rejects %j",
    (text) => {
      expect(scanText(text)).toBe(undefined);
    },
  );

  it.each(["1234567890123456", "0.1234567890123456", "9007199254740993"])(
    "rejects %s, because it has too many digits to be exact",
    (text) => {
      expect(scanText(text)).toBe(undefined);
    },
  );

  it("rejects a number that is not followed by a quote", () => {
    expect([scan.scan(Buffer.from("12"), 0), scan.scan(Buffer.from("12'"), 0)]).toEqual([false, false]);
  });

  it("returns the same double and decimals as number-text for 100,000 strings (seed 3)", () => {
    const random = new SeededRandom(3);
    let acceptedCount = 0;
    for (let i = 0; i < 100_000; i++) {
      const whole = String(random.below(10 ** random.below(9)));
      const fraction = random.chance(0.7) ? `.${String(random.below(1e8)).slice(0, 1 + random.below(8))}` : "";
      const text = `${random.chance(0.3) ? "-" : ""}${whole}${fraction}`;
      const found = scanText(text);
      if (found === undefined) continue;
      acceptedCount++;
      const isSame = Object.is(found[0], parseNumber(text)) && found[1] === countDecimals(text);
      if (!isSame) expect([text, ...found]).toEqual([text, parseNumber(text), countDecimals(text), text.length + 1]);
    }
    expect(acceptedCount).toBeGreaterThan(90_000);
  });
});

describe("NumberScanner.scanSlowPath", () => {
  it.each([
    ["nan", Number.NaN, DECIMALS_SHORTEST],
    ["1e3", 1_000, DECIMALS_SHORTEST],
    ["9007199254740993", 9_007_199_254_740_992, 0],
    ["", Number.NaN, DECIMALS_SHORTEST],
  ])("accepts %j", (text, value, decimals) => {
    expect(scan.scanSlowPath(quote(text), 1)).toBe(true);
    expect([scan.value, scan.decimals, scan.end]).toEqual([value, decimals, text.length + 1]);
  });

  it.each(["1&#50;", "1<2", "1".repeat(65)])("rejects %j", (text) => {
    expect(scan.scanSlowPath(quote(text), 1)).toBe(false);
  });
});

describe("NumberScanner.scanCount", () => {
  it.each([
    ["0", 0],
    ["86400", 86_400],
    ["007", 7],
  ])("accepts %j", (text, value) => {
    expect(scan.scanCount(quote(text), 1)).toBe(true);
    expect([scan.value, scan.end]).toEqual([value, text.length + 1]);
  });

  it.each(["", "-1", "1.5", "1234567890123456", "1 "])("rejects %j", (text) => {
    expect(scan.scanCount(quote(text), 1)).toBe(false);
  });
});
