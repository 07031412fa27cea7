import { expect, test } from "vitest";
import { fillBraces } from "../../../../core/model/util/braces.js";

test("inserts names from the network unchanged, and keeps unknown variables", () => {
  expect(fillBraces("There is no {what}, {other}", { what: "$& {what}" })).toBe("There is no $& {what}, {other}");
});

test("formats only numbers with the given function", () => {
  expect(fillBraces("{count} of {id}", { count: 1_200, id: "1200" }, (value) => value.toFixed(1))).toBe(
    "1200.0 of 1200",
  );
});
