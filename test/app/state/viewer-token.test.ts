import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createViewerTokenReader } from "../../../app/state/control-token.js";
import type { Logger } from "../../../core/base/log.js";

const directory = mkdtempSync(join(tmpdir(), "grate-token-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("picks up the token as soon as the collector creates it, and warns only once about an invalid token", async () => {
  const warnings: unknown[] = [];
  const logger = { warn: (text: unknown) => warnings.push(text) } as unknown as Logger;
  const token = createViewerTokenReader(directory, logger);
  const file = join(directory, "viewer.token");
  expect(await token()).toBeUndefined();
  writeFileSync(file, `${"a".repeat(43)}\n`, { mode: 0o600 });
  expect(await token()).toBe("a".repeat(43));
  expect(warnings).toEqual([]);
  chmodSync(file, 0o644);
  expect([await token(), await token()]).toEqual([undefined, undefined]);
  expect(warnings).toEqual([expect.stringMatching(/is world-readable.*; users cannot sign in to the web pages$/)]);
});
