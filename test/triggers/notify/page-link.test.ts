import { expect, test } from "vitest";
import { getPageUrl } from "../../../triggers/notify/facts.js";
import { AT, item, SITE } from "./notifications.js";

const times = `from=${AT / 1_000 - 3_600}&to=${AT / 1_000 + 3_600}`;
const withLabels = (labels: Record<string, string>) => ({ ...item, labels });
const onHost = (host: string) => withLabels({ cluster: "khab", host });

test.each([
  ["the host's page for one host", "khab", [onHost("node3")], `/host/khab/node3?${times}`],
  ["the incident for several hosts", "khab", [onHost("node3"), onHost("node4")], `/alerts?id=7-run%231&${times}`],
  ["the incident for a source", "", [withLabels({ source: "lab" })], `/alerts?id=7-run%231&${times}`],
])("a notification's link includes the time and points to %s", (_what, cluster, items, path) => {
  expect(getPageUrl({ cluster, items, incident: "7-run#1" }, SITE)).toBe(SITE.link + path);
});
