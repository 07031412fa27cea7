/** Tests that the example configurations on the start page work without modification. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadCollectorConfiguration } from "../../../../../app/config/configuration.js";
import { generateEmbeddedConfiguration } from "../../../../../app/process/embedded.js";
import { CLUSTER_CONFIG, MAIL_CONFIG } from "../../../../../viewer/web/pages/machine/steps.js";

const folder = mkdtempSync(join(tmpdir(), "grate-steps-"));
afterAll(() => rmSync(folder, { recursive: true }));

function load(text: string) {
  const file = join(folder, "grate.yaml");
  writeFileSync(file, text);
  return loadCollectorConfiguration(file).config;
}

test("the cluster example monitors a cluster through one of its hosts", () => {
  expect(load(CLUSTER_CONFIG).sources).toMatchObject([{ type: "ganglia-xml", address: [{ port: 8649 }] }]);
});

test("the email example sends emails, and still monitors the machine", () => {
  const { receivers, ...config } = load(MAIL_CONFIG);
  const usual = load(generateEmbeddedConfiguration(false));
  expect(Object.keys(receivers)).toEqual(["ops"]);
  expect({ ...config, receivers: {} }).toEqual(usual);
});
