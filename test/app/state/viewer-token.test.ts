import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { viewerTokenOf } from "../../../app/state/control-token.js";
import type { Logger } from "../../../core/base/log.js";

const directory = mkdtempSync(join(tmpdir(), "grate-token-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("the token is found as soon as the collector has created one; an invalid one is reported once", async () => {
  const warnings: unknown[] = [];
  const logger = { warn: (text: unknown) => warnings.push(text) } as unknown as Logger;
  const token = viewerTokenOf(directory, logger);
  const file = join(directory, "viewer.token");
  expect(await token()).toBeUndefined();
  writeFileSync(file, `${"a".repeat(43)}\n`, { mode: 0o600 });
  expect(await token()).toBe("a".repeat(43));
  expect(warnings).toEqual([]);
  chmodSync(file, 0o644);
  expect([await token(), await token()]).toEqual([undefined, undefined]);
  expect(warnings).toEqual([expect.stringMatching(/can be read by everybody.*; nobody can sign in to the pages$/)]);
});
