import { expect, test } from "vitest";
import { findClosest } from "../../../core/config/suggest.js";

const TRIGGERS = ["host-down", "cpu-too-hot", "swapping", "load-too-high"];

test.each<[name: string, suggestion: string | undefined]>([
  ["host-dwon", "host-down"],
  ["swaping", "swapping"],
  ["cpu-hot", "cpu-too-hot"],
  ["load_high", "load-too-high"],
  ["cpu", undefined],
  ["gpu-hot", undefined],
])("corrects %s to %s", (name, suggestion) => {
  expect(findClosest(name, TRIGGERS)).toBe(suggestion);
});
