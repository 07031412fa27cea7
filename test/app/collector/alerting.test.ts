/** Tests stopping and restarting alerting while the rest of the collector keeps running. */
import { expect, test } from "vitest";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { startSite } from "./emulated-site.js";

const STOPPED = "triggers are not being evaluated: alerting is stopped";
const SILENCE = { hosts: ["nosuch"], forMs: 60 * MINUTE_MS, why: "test", isConfirmed: true };

const createFiringTrigger = (name: string) => ({ name, when: "count(cpu_num) > 0", severity: "critical" });

test("alerting keeps its state across repeated restarts and notifies only once", async () => {
  const { alerting, samples, health, clock, notifications } = await startSite({
    triggers: [createFiringTrigger("always")],
  });
  const findAlert = () => alerting.current.alerts().find(({ trigger }) => trigger === "always");
  const countNotifications = () => notifications.filter((text) => text.includes('"always"')).length;
  await clock.advance(MINUTE_MS);
  const activeAtMs = findAlert()?.activeAtMs;
  expect([findAlert()?.state, countNotifications()]).toEqual(["firing", 1]);
  alerting.current.reporting.operations.silence(SILENCE, "eva");

  for (let round = 0; round < 3; round++) {
    await alerting.stop();
    const { evaluations } = alerting.current.health();
    const { frameNumber } = samples.collector;
    await clock.advance(MINUTE_MS);
    expect(samples.collector.frameNumber).toBeGreaterThan(frameNumber);
    expect(alerting.current.health().evaluations).toBe(evaluations);
    expect(health.self.health()).toMatchObject({ ready: false, messages: expect.arrayContaining([STOPPED]) });
    expect(() => alerting.current.reporting.operations.silence(SILENCE, "eva")).toThrow("nothing was changed");

    await alerting.start();
    await clock.advance(MINUTE_MS);
    // Without frames, there are only three evaluations per minute.
    expect(alerting.current.health().evaluations).toBeGreaterThan(10);
    expect(health.self.health().ready).toBe(true);
    expect(findAlert()).toMatchObject({ state: "firing", activeAtMs });
    expect(alerting.current.reporting.silences()).toHaveLength(1);
  }
  expect(countNotifications()).toBe(1);
});

test("a trigger that is added while alerting is stopped fires only after the next start", async () => {
  const { alerting, clock, notifications, reload } = await startSite();
  const isNotified = () => notifications.some((text) => text.includes('"added"'));
  await alerting.stop();
  await reload({ triggers: [createFiringTrigger("added")] });
  await clock.advance(MINUTE_MS);
  expect([alerting.problem, isNotified()]).toEqual([STOPPED, false]);
  await alerting.start();
  await clock.advance(MINUTE_MS);
  expect([alerting.problem, isNotified()]).toEqual(["", true]);
});

test("recording rules pause while alerting is stopped, and alerts can be queried once alerting restarts", async () => {
  const groups = [{ name: "totals", rules: [{ record: "lab:cores", expr: "sum(cpu_num)" }] }];
  const { alerting, samples, clock, reload } = await startSite({ groups });
  const listRecentRecordings = () => {
    const view = samples.collector.allViews().at(-1);
    const column = view?.index.column("lab:cores", "number") ?? -1;
    return view?.column(column)?.timesMs.filter((timeMs) => timeMs > clock.nowMs() - 6 * MINUTE_MS) ?? [];
  };
  const countAlertSeries = () => {
    const matchers = [
      { label: "__name__", operator: "=", value: "ALERTS" },
      { label: "alertname", operator: "=", value: "added" },
    ] as const;
    return [...samples.collector.series.names(matchers)].filter((series) => series !== undefined).length;
  };
  await clock.advance(2 * MINUTE_MS);
  expect([listRecentRecordings().length, countAlertSeries()]).toEqual([1, 0]);
  await alerting.stop();
  await clock.advance(7 * MINUTE_MS);
  expect(listRecentRecordings()).toHaveLength(0);
  await reload({ groups, triggers: [createFiringTrigger("added")] });
  await alerting.start();
  await clock.advance(2 * MINUTE_MS);
  expect([listRecentRecordings().length, countAlertSeries()]).toEqual([1, 1]);
});
