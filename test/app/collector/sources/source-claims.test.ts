/** Which clusters the sources of a configuration report. */
import { expect, test } from "vitest";
import { claimsOf } from "../../../../app/collector/sources/source-claims.js";
import { sourcesSchema } from "../../../../sensors/config.js";

const claim = (source: object) => claimsOf(sourcesSchema.parse([{ name: "s", ...source }]))[0];
const xml = (more: object = {}) => claim({ type: "ganglia-xml", address: "10.0.0.1:8649", ...more });

test.each([
  ["a poller learns its clusters", xml(), undefined],
  ["a poller may have configured ones", xml({ clusters: ["a"] }), ["a"]],
  ["a channel has its own", claim({ type: "ganglia-udp", cluster: "x", listen: "239.2.11.71:8649" }), ["x"]],
  ["a sensor has its own", claim({ type: "sensor", cluster: "y" }), ["y"]],
  ["exporters have the configured one", claim({ type: "openmetrics", cluster: "w", targets: "n1:9100" }), ["w"]],
  ["emulated hosts have the configured one", claim({ type: "emulated", cluster: "z" }), ["z"]],
  ["files contain theirs", claim({ type: "ganglia-files", files: ["a.xml"] }), undefined],
])("%s", (_what, found, expected) => {
  expect(found?.clusters).toEqual(expected);
});

test.each<[string, object, boolean]>([
  ["at another interval, with other limits", { every: "1m", timeout: "5s", "size-limit": "1M" }, true],
  ["from an additional address", { address: ["10.0.0.1:8649", "10.0.0.2:8649"] }, false],
  ["with another rename", { rename: { a: "c" } }, false],
  ["only summaries", { take: "summary" }, false],
])("a source reads the same %s: %s, %s", (_what, more, expected) => {
  const rename = { a: "b" };
  expect(xml({ rename, ...more })?.reads === xml({ rename })?.reads).toBe(expected);
});
