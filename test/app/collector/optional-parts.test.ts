import { expect, test } from "vitest";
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
