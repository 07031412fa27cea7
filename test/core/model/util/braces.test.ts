import { expect, test } from "vitest";
import { fillTemplate } from "../../../../core/model/util/braces.js";

test("inserts names from the network unchanged, and keeps unknown variables", () => {
  expect(fillTemplate("There is no {what}, {other}", { what: "$& {what}" })).toBe("There is no $& {what}, {other}");
});

test("applies the format function only to numbers", () => {
  expect(fillTemplate("{count} of {id}", { count: 1_200, id: "1200" }, (value) => value.toFixed(1))).toBe(
    "1200.0 of 1200",
  );
});
