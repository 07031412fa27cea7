import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { type AccessConfig, createAccess } from "../../../sensors/openmetrics/access.js";
import { createScrape } from "../../../sensors/openmetrics/scrape.js";

export const idleSignal = new AbortController().signal;

/** Creates a scrape function with the given access settings and a size limit of 1,000 bytes. */
export function scrapeWith(config: AccessConfig, overrides: Partial<Parameters<typeof createScrape>[0]> = {}) {
  return createScrape({
    clock: systemClock,
    timeoutMs: 5_000,
    sizeLimitBytes: 1_000,
    tls: undefined,
    access: createAccess(config),
    ...overrides,
  });
}

/** Gives the tests of the calling file a temporary folder for secrets and certificates. */
export function useTestFolder() {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-access-"));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  function writeTestFile(name: string, text: string): string {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  }

  return { getFolder: () => folder, writeTestFile };
}
