/**
 * Tests situations in which a naive ranking would be misleading. The expected results were written before looking at
 * the actual ranking.
 */
import { describe, expect, it } from "vitest";
import {
  analyzeSituation,
  BUSY_HOST,
  DAY,
  daily,
  during,
  FILE_SERVER,
  IDLE_HOST,
  type Outcome,
  overrideDuring,
  type Signal,
  type Situation,
} from "../../support/situation.js";

const GB_IN_KB = 2 ** 20;

/** Runs the comparison for eight busy hosts and the file server nfs1, extended by the given situation. */
const compare = ({ hosts, ...rest }: Situation) =>
  analyzeSituation({ hosts: { "cn[01-08]": BUSY_HOST, "nfs[1]": FILE_SERVER, ...hosts }, infra: ["nfs1"], ...rest });

const toMinute = ({ response }: Outcome, timeMs = Number.NaN) => (timeMs - response.fromMs) / 60_000;

describe("change detection in misleading situations", () => {
  it("does not report a frozen, silent file server as unchanged", async () => {
    const { response, listed, summary } = await compare({
      hosts: { "cn[01-08]": { ...BUSY_HOST, cpu_wio: during(40, 0.5) } },
      silent: { nfs1: (minute) => minute >= 0 },
    });
    expect(listed.toSorted()).toEqual(["hosts cpu_wio", "nfs1 up"]);
    expect(summary).toContain("nfs1");
    expect(response.unmeasured.flatMap(({ hosts }) => hosts)).toContain("nfs1");
  });

  it("reports the collector's own outage as a gap, not as hosts that left", async () => {
    const { response, listed, summary } = await compare({
      hosts: {},
      silent: { "cn[01-08],nfs1": (minute) => minute >= 5 && minute < 25 },
    });
    expect(listed).toEqual([]);
    expect(response.gapMs / 60_000).toBeGreaterThanOrEqual(15);
    expect(summary).toMatch(/measured|no (values|data)/i);
  });

  it("finds a counter that started growing, but not one that was reset by a reboot", async () => {
    const { response } = await compare({
      hosts: {
        "cn[01-08]": { ...BUSY_HOST, requests: (minute) => 1e9 + 6_000 * minute, crc_errors: 12 },
        cn02: { requests: (minute) => (minute < 10 ? 1e9 + 6_000 * minute : 6_000 * (minute - 10)) },
        cn05: { crc_errors: (minute) => 12 + 3_000 * Math.max(0, minute) },
      },
      counters: ["requests", "crc_errors"],
    });
    expect(response.changes).toMatchObject([{ metric: "crc_errors", hosts: ["cn05"], isRate: true, before: 0 }]);
    expect(response.changes[0]?.during).toBeCloseTo(50, -1);
  });

  it("reports new idle hosts as a rise in host count, not as a change in CPU or memory usage", async () => {
    const { response, listed } = await compare({
      hosts: { "new[1-8]": IDLE_HOST },
      silent: { "new[1-8]": (minute) => minute < 0 },
    });
    expect(listed).toEqual(["service up"]);
    expect(response.changes[0]).toMatchObject({ before: 8, during: 16 });
    expect(response.unchanged).toContain("cpu_user");
  });

  it("lists a disk that fills suddenly, but not one that has been filling steadily for weeks", async () => {
    const steadyDecline = (minute: number) => 2_000 - minute;
    const [slow, sudden] = await Promise.all(
      [steadyDecline, (minute: number) => steadyDecline(minute) - 55 * Math.max(0, minute)].map((disk_free) =>
        compare({ hosts: { nfs1: { disk_free } }, noise: 0 }),
      ),
    );
    expect(slow?.listed).toEqual([]);
    expect(sudden?.listed).toEqual(["nfs1 disk_free"]);
  });

  it("finds a four-minute stall within two hours and reports its exact time and magnitude", async () => {
    const outcome = await compare({ hosts: { nfs1: { load_one: during(180, 6, 60, 64) } }, at: "14:00", minutes: 120 });
    const [{ during: load = 0, sinceMs, untilMs, intervalMs = 0 } = {}] = outcome.response.changes;
    expect(outcome.listed).toEqual(["nfs1 load_one"]);
    expect(load).toBeGreaterThan(60);
    expect(Math.abs(toMinute(outcome, sinceMs) - 60)).toBeLessThanOrEqual(intervalMs / 60_000);
    expect(toMinute(outcome, untilMs)).toBeLessThanOrEqual(70);
  });

  const stall = during(180, 6, 60, 64);
  it.each<[string, Situation["hosts"], string[]]>([
    ["on all hosts is listed", { "cn[01-08]": { ...BUSY_HOST, cpu_wio: during(70, 0.5, 60, 64) } }, ["hosts cpu_wio"]],
    ["that happens every day is not listed", { nfs1: { load_one: daily(stall) } }, []],
    ["that also happened before the range is not listed", { nfs1: { load_one: during(180, stall, -60, -56) } }, []],
    ["that is mild is not listed", { nfs1: { load_one: during(12, 6, 60, 64) } }, []],
  ])("a brief stall %s", async (_, hosts, expected) => {
    expect((await compare({ hosts, at: "14:00", minutes: 120 })).listed).toEqual(expected);
  });

  it("does not list the weekly RAID check or claim that it happens daily", async () => {
    const weekly: Signal = (minute) => ((minute + 70 * DAY) % (7 * DAY) < 35 ? 95 : 27);
    const { response, listed, lines } = await compare({ hosts: { nfs1: { io_busymax: weekly } } });
    expect(listed).toEqual([]);
    expect(response.unchanged).not.toContain("io_busymax");
    expect(lines.join("\n")).not.toMatch(/every (day|night|afternoon)/);
  });

  it("finds the start of an overload that began 15 minutes before the selected range", async () => {
    const outcome = await compare({ hosts: { nfs1: { io_busymax: during(96, 27, -15, 35) } } });
    const [{ before, sinceMs, intervalMs = 0 } = {}] = outcome.response.changes;
    expect(outcome.listed).toEqual(["nfs1 io_busymax"]);
    expect(Math.abs(toMinute(outcome, sinceMs) + 15)).toBeLessThanOrEqual(intervalMs / 60_000);
    expect(before).toBeCloseTo(27, -1);
  });

  it("lists a nightly backup that is much heavier than usual, and one that runs three hours late", async () => {
    const backup = daily(during(8e8, 4e8));
    const heavy = await compare({ hosts: { nfs1: { bytes_out: during(5e9, backup) } }, at: "02:00" });
    const late = await compare({
      hosts: { nfs1: { bytes_out: during(3e9, daily(during(3e9, 4e8, -180, -120))) } },
      at: "05:00",
    });
    for (const { listed, response } of [heavy, late]) {
      expect(listed).toEqual(["nfs1 bytes_out"]);
      expect(response.asUsual).toEqual([]);
    }
  });

  it("detects half the hosts stopping and the other half starting, even though the average is unchanged", async () => {
    const { response } = await compare({
      hosts: {
        "cn[01-08]": overrideDuring({ cpu_user: 1, mem_free: 250 * GB_IN_KB }, BUSY_HOST),
        "cn[09-16]": { ...BUSY_HOST, cpu_user: during(90, 1), mem_free: during(120 * GB_IN_KB, 250 * GB_IN_KB) },
      },
    });
    const cpu = response.changes
      .filter(({ metric }) => metric === "cpu_user")
      .map(({ hosts, before, during }) => [hosts.toSorted()[0], hosts.length, Math.sign(during - before)]);
    expect(response.unchanged).not.toContain("cpu_user");
    expect(cpu.toSorted()).toEqual([
      ["cn01", 8, -1],
      ["cn09", 8, 1],
    ]);
  });
});
