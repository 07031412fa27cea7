/** Tests which clusters each configured source reports. */
import { expect, test } from "vitest";
import { toSourceClaims } from "../../../../app/collector/sources/source-claims.js";
import { sourcesSchema } from "../../../../sensors/config.js";

const getClaim = (source: object) => toSourceClaims(sourcesSchema.parse([{ name: "s", ...source }]))[0];
const getXmlClaim = (overrides: object = {}) =>
  getClaim({ type: "ganglia-xml", address: "10.0.0.1:8649", ...overrides });

test.each([
  ["a poller discovers its clusters at run time", getXmlClaim(), undefined],
  ["a poller claims its configured clusters", getXmlClaim({ clusters: ["a"] }), ["a"]],
  [
    "a channel claims its configured cluster",
    getClaim({ type: "ganglia-udp", cluster: "x", listen: "239.2.11.71:8649" }),
    ["x"],
  ],
  ["a sensor claims its configured cluster", getClaim({ type: "sensor", cluster: "y" }), ["y"]],
  [
    "an exporter source claims its configured cluster",
    getClaim({ type: "openmetrics", cluster: "w", targets: "n1:9100" }),
    ["w"],
  ],
  ["an emulated source claims its configured cluster", getClaim({ type: "emulated", cluster: "z" }), ["z"]],
  ["a file source takes its clusters from the files", getClaim({ type: "ganglia-files", files: ["a.xml"] }), undefined],
])("%s", (_what, claim, expected) => {
  expect(claim?.clusters).toEqual(expected);
});

test.each<[string, object, boolean]>([
  ["at a different interval and with different limits", { every: "1m", timeout: "5s", "size-limit": "1M" }, true],
  ["from an additional address", { address: ["10.0.0.1:8649", "10.0.0.2:8649"] }, false],
  ["with a different rename map", { rename: { a: "c" } }, false],
  ["only summaries", { take: "summary" }, false],
])("a source that reads %s (%j) counts as unchanged: %s", (_what, overrides, expected) => {
  const rename = { a: "b" };
  expect(getXmlClaim({ rename, ...overrides })?.reads === getXmlClaim({ rename })?.reads).toBe(expected);
});
