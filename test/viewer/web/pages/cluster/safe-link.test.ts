import { expect, test } from "vitest";
import { toSafeLink } from "../../../../../viewer/web/pages/cluster/several/safe-link.js";

test.each([
  ["https://ganglia.example.org/x", "https://ganglia.example.org/x"],
  ["javascript:alert(1)", undefined],
  ["http://bank.example@elsewhere/", undefined],
  ["data:text/html,x", undefined],
  ["ganglia.example.org", undefined],
  ["", undefined],
])("checks whether %s is safe to link to", (text, href) => {
  expect(toSafeLink(text)?.href).toBe(href);
});
