/** Tests that long ranges of large clusters are compared in one-hour steps. */
import { expect, test } from "vitest";
import { analyzeSituation, DAY, during, type Situation } from "../../support/situation.js";

const compare = (hosts: Situation["hosts"], overrides: Partial<Situation> = {}) =>
  analyzeSituation({
    hosts: { "cn[001-201]": { cpu_wio: 0.5, fan_speed: 8_600 }, nfs1: { io_busymax: 27 }, ...hosts },
    infra: ["nfs1"],
    at: "00:00",
    minutes: DAY,
    everyS: 600,
    ...overrides,
  });

test.each([
  [359, 6],
  [360, 60],
  [DAY, 60],
])("a range of %i minutes has steps of %i minutes", async (minutes, stepMinutes) => {
  expect((await compare({}, { minutes })).response).toMatchObject({ stepMs: 60_000 * stepMinutes, changes: [] });
});

test("finds a half-hour server overload and a single fan failure within a full day", async () => {
  const { listed } = await compare({
    nfs1: { io_busymax: during(98, 27, 600, 630) },
    "cn[001-040]": { cpu_wio: during(31, 0.5, 600, 630) },
    cn100: { fan_speed: during(0, 8_600, 900, DAY) },
  });
  expect(listed).toEqual(["nfs1 io_busymax", "hosts cpu_wio", "hosts fan_speed"]);
});

test("a counter does not appear to slow down during an incomplete hour", async () => {
  const nfs1 = { calls: (minute: number) => 1e9 + 6e5 * minute };
  const { response } = await compare({ nfs1 }, { counters: ["calls"], minutes: 390, everyS: 60 });
  expect(response.unchanged).toContain("calls");
});
