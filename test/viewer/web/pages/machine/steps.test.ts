/** The configurations that the start page offers must work unchanged. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadCollectorConfiguration } from "../../../../../app/config/configuration.js";
import { embeddedConfiguration } from "../../../../../app/process/embedded.js";
import { CLUSTER_FILE, MAIL_FILE } from "../../../../../viewer/web/pages/machine/steps.js";

const folder = mkdtempSync(join(tmpdir(), "grate-steps-"));
afterAll(() => rmSync(folder, { recursive: true }));

function load(text: string) {
  const file = join(folder, "grate.yaml");
  writeFileSync(file, text);
  return loadCollectorConfiguration(file).config;
}

test("watches a cluster through one of its hosts", () => {
  expect(load(CLUSTER_FILE).sources).toMatchObject([{ type: "ganglia-xml", address: [{ port: 8649 }] }]);
});

test("sends mails, and watches the machine as before", () => {
  const { receivers, ...config } = load(MAIL_FILE);
  const usual = load(embeddedConfiguration(false));
  expect(Object.keys(receivers)).toEqual(["ops"]);
  expect({ ...config, receivers: {} }).toEqual(usual);
});
