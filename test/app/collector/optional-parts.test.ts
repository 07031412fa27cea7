import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { BASE_SETTINGS, startSite } from "./emulated-site.js";

test("notifies about a port that has been unavailable for five minutes, with the reason", async () => {
  const { clock, health, notifications } = await startSite({ serve: { ...BASE_SETTINGS.serve, dump: "192.0.2.1:0" } });
  await clock.advance(4 * 60_000);
  expect(health.self.health()).toMatchObject({
    ready: true,
    messages: expect.arrayContaining([expect.stringContaining("running without serve.dump")]),
  });
  expect(notifications).toEqual([]);
  await clock.advance(4 * 60_000);
  expect(notifications).toContainEqual(expect.stringMatching(/part-failing.*this machine has no such address/));
});

test("notifies about a failed upgrade, with the reason", async () => {
  const directory = mkdtempSync(join(tmpdir(), "grate-upgrade-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  writeFileSync(join(directory, "failure"), "version 2 did not start\n");
  vi.stubEnv("GRATE_UPGRADE_FAILURE", join(directory, "failure"));
  const { clock, notifications } = await startSite();
  await clock.advance(3 * 60_000);
  expect(notifications).toContainEqual(
    expect.stringContaining("upgrade_failed = 1: upgrade failed: version 2 did not start"),
  );
});

test("notifies about a rejected reload that is not corrected within five minutes", async () => {
  const { clock, notifications, reload } = await startSite();
  await reload({ typo: 1 });
  await clock.advance(8 * 60_000);
  expect(notifications).toContainEqual(expect.stringMatching(/part-failing.*reload rejected.*typo/));
});
