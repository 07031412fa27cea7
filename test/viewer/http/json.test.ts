import fc from "fast-check";
import { expect, test } from "vitest";
import { roundForDisplay } from "../../../viewer/http/json.js";

test("rounds numbers to five significant digits, and encodes gaps as null", () => {
  const values = [
    31.414159,
    0.0123456,
    0.000123456,
    123_456.7,
    -9.87654321,
    12_345,
    0,
    Number.NaN,
    Number.NEGATIVE_INFINITY,
  ];
  expect(roundForDisplay(Float64Array.from(values))).toEqual([
    31.414,
    0.012346,
    0.00012346,
    123_460,
    -9.8765,
    12_345,
    0,
    null,
    null,
  ]);
  fc.assert(
    fc.property(fc.double({ noNaN: true, min: -1e300, max: 1e300 }), (value) => {
      const [shown = null] = roundForDisplay(Float64Array.of(value));
      expect(Math.abs((shown ?? Number.NaN) - value)).toBeLessThanOrEqual(Math.abs(value) * 5.1e-5);
    }),
  );
});
