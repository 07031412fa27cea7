/** Long ranges of large clusters are compared in steps of an hour. */
import { expect, test } from "vitest";
import { DAY, during, type Situation, whatWasDifferent } from "../../support/situation.js";

const ask = (hosts: Situation["hosts"], more: Partial<Situation> = {}) =>
  whatWasDifferent({
    hosts: { "cn[001-201]": { cpu_wio: 0.5, fan_speed: 8_600 }, nfs1: { io_busymax: 27 }, ...hosts },
    infra: ["nfs1"],
    at: "00:00",
    minutes: DAY,
    everyS: 600,
    ...more,
  });

test.each([
  [359, 6],
  [360, 60],
  [DAY, 60],
])("a range of %i minutes has steps of %i minutes", async (minutes, stepMinutes) => {
  expect((await ask({}, { minutes })).answer).toMatchObject({ stepMs: 60_000 * stepMinutes, changes: [] });
});

test("half an hour of a busy server and of waiting hosts is found in a day, and so is one fan", async () => {
  const { listed } = await ask({
    nfs1: { io_busymax: during(98, 27, 600, 630) },
    "cn[001-040]": { cpu_wio: during(31, 0.5, 600, 630) },
    cn100: { fan_speed: during(0, 8_600, 900, DAY) },
  });
  expect(listed).toEqual(["nfs1 io_busymax", "hosts cpu_wio", "hosts fan_speed"]);
});

test("a counter does not seem to slow down in an hour that is not over yet", async () => {
  const nfs1 = { calls: (minute: number) => 1e9 + 6e5 * minute };
  const { answer } = await ask({ nfs1 }, { counters: ["calls"], minutes: 390, everyS: 60 });
  expect(answer.unchanged).toContain("calls");
});
