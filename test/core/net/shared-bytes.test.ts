import { expect, test } from "vitest";
import { SharedBytes } from "../../../core/net/shared-bytes.js";

test("users and operators each have a reserve that no number of addresses can use", () => {
  const bytes = new SharedBytes(100);
  const countTaken = (role: "anonymous" | "user" | "operator") =>
    Array.from({ length: 200 }, (_, i) => bytes.take({ role, key: `${i}` }, 1)).filter(Boolean).length;
  expect([countTaken("anonymous"), countTaken("user"), countTaken("operator")]).toEqual([100, 25, 25]);
});
