import { describe, expect, test } from "vitest";
import {
  analyzeSituation,
  BUSY_HOST,
  DAY,
  daily,
  during,
  FILE_SERVER,
  IDLE_HOST,
  overrideDuring,
  type Signals,
  type Situation,
} from "../../support/situation.js";

const JOBS = [
  { id: "1", name: "blast", hosts: "cn[01-06]" },
  { id: "2", name: "wrf", hosts: "cn[07-30]" },
  { id: "3", name: "vasp", hosts: "cn[31-60]" },
];

/** Runs the comparison for 60 busy hosts and a file server, with the given changes. */
const compare = (hosts: Record<string, Signals>, overrides: Partial<Situation> = {}) =>
  analyzeSituation({
    hosts: { "cn[01-60],nfs1": BUSY_HOST, "nfs[1]": FILE_SERVER, ...hosts },
    infra: ["nfs1"],
    jobs: JOBS,
    ...overrides,
  });

const BUSY_SERVER = { io_busymax: during(98, 27), bytes_in: during(3.6e9, 7e8) };
const IO_WAIT_SIGNALS = { cpu_wio: during(31, 0.5, 1), cpu_user: during(60, 90, 1) };
const WRITER_SIGNALS = { bytes_out: during(5e8, 2e7) };
const SLOW_HOUR = { nfs1: BUSY_SERVER, "cn[01-06]": WRITER_SIGNALS, "cn[07-40]": IO_WAIT_SIGNALS };
const IB_UNITS = { ib_bytes_in: "bytes/sec", ib_bytes_out: "bytes/sec" };

describe("situations", () => {
  test("ranks a busy file server first, and names the job that sent the most data", async () => {
    const { listed, summary, response } = await compare(SLOW_HOUR);
    expect(listed).toEqual(["nfs1 io_busymax", "nfs1 bytes_in", "hosts cpu_wio", "hosts cpu_user", "hosts bytes_out"]);
    expect(summary).toMatch(
      /^From 14:50, the disks of nfs1 were 9\d.\d % busy \(usually 26.\d % to 27.\d %\)\. At about/,
    );
    expect(summary).toContain("on 34 of 60 hosts");
    expect(summary).toMatch(
      /The hosts of job 1 \(blast, eva\) sent at least 2.8\d GB\/s to other hosts, on average\.$/,
    );
    expect(response.unchanged).toEqual(expect.arrayContaining(["cpu_temp", "mem_free", "up"]));
  });

  test("the server's other metrics do not crowd the hosts in I/O wait out of the summary", async () => {
    const overrides = {
      cpu_wio: during(60, 4),
      cpu_idle: during(30, 86),
      io_nwrite: during(4e9, 7e8),
      load_one: during(90, 6),
    };
    const { summary } = await compare({ ...SLOW_HOUR, nfs1: { ...BUSY_SERVER, ...overrides } });
    expect(summary).toMatch(/disks of nfs1 .* nfs1 received .* I\/O wait \(cpu_wio\) averaged/);
  });

  test("detects the same overload over RDMA while bytes_in stays flat", async () => {
    const hosts = {
      "cn[01-60]": { ib_bytes_in: 1e8, ib_bytes_out: 1e8 },
      nfs1: { io_busymax: during(98, 27), ib_bytes_in: during(3.6e9, 7e8), ib_bytes_out: 4e8 },
      "cn[01-06]": { ib_bytes_out: during(6e8, 1e8) },
    };
    const { listed, summary, response } = await compare(hosts, { units: IB_UNITS });
    expect(listed).toEqual(["nfs1 io_busymax", "nfs1 ib_bytes_in", "hosts ib_bytes_out"]);
    expect([response.jobs?.[0]?.resource, response.unchanged.includes("bytes_in")]).toEqual(["rdma", true]);
    expect(summary).toContain("blast");
  });

  test("lists RDMA as not measured and does not blame a job when RDMA metrics are missing", async () => {
    const { listed, summary, lines } = await compare({ nfs1: { io_busymax: during(98, 27) } });
    expect([listed, summary.includes("job"), lines.at(-1)]).toEqual([["nfs1 io_busymax"], false, "Not measured: RDMA"]);
  });

  test.each([
    ["all the time", 5e8],
    ["from the same minute", during(5e8, 2e7)],
  ])(
    "does not blame a job that moves 3 GB/s between its own hosts %s while a backup saturates the server",
    async (_, rate) => {
      const { listed, summary, response } = await compare({
        nfs1: BUSY_SERVER,
        "cn[01-06]": { bytes_in: rate, bytes_out: rate },
      });
      expect(listed.slice(0, 2)).toEqual(["nfs1 io_busymax", "nfs1 bytes_in"]);
      expect(summary).not.toMatch(/job/);
      expect(response.jobs?.[0]?.top[0]?.during).toBeLessThan(3e7);
    },
  );

  test("does not blame either of two jobs that share the writing host", async () => {
    const jobs = [...JOBS, { id: "4", name: "dump", hosts: "cn07", from: 0 }];
    const { listed, summary, response } = await compare({ cn07: { io_nwrite: during(8e8, 1e6) } }, { jobs });
    expect([listed, response.jobs?.[0]?.top[0]?.jobs.map(({ name }) => name)]).toEqual([
      ["hosts io_nwrite"],
      ["wrf", "dump"],
    ]);
    expect(summary).toMatch(
      /Hosts shared by several jobs \(cn07\) read and wrote .*; usage is not measured per job\.$/,
    );
  });

  test("reports a nightly backup as routine", async () => {
    const { listed, summary } = await compare({ nfs1: { io_busymax: daily(during(98, 27)) } }, { at: "02:00" });
    expect(listed).toEqual([]);
    expect(summary).toMatch(/^Nothing was unusual in this period\. As happens every night, the disks of nfs1 were 9/);
  });

  test.each<[string, Partial<Situation>]>([
    ["drained", { drained: { "cn[21-60]": (minute) => minute >= 0 } }],
    ["switched off", { silent: { "cn[21-60]": (minute) => minute >= 0 } }],
  ])("reports 40 busy hosts that are %s as a drop in host count, not in CPU usage", async (_, absence) => {
    const { listed, summary, response } = await compare({ "cn[21-60]": overrideDuring(IDLE_HOST, BUSY_HOST) }, absence);
    expect([listed, summary]).toEqual([["service up"], "From 14:50, 40 fewer hosts were in service (cn[21-60])."]);
    expect(response.unchanged).toContain("cpu_user");
  });

  test("reports a fan failure before the resulting hot CPU", async () => {
    const { listed, summary } = await compare({ cn07: { fan_speed: during(0, 8_600), cpu_temp: during(95, 68, 6) } });
    expect(listed).toEqual(["hosts fan_speed", "hosts cpu_temp"]);
    expect(summary).toMatch(/^From 14:50, fan_speed of cn07 was 0 rpm .* From 14:56, cpu_temp of cn07 was 9/);
  });

  test("identifies a swapping job", async () => {
    const swapping = { swap_free: during(2e6, BUSY_HOST.swap_free), mem_free: during(1e6, BUSY_HOST.mem_free) };
    const { listed, summary } = await compare({ "cn[01-06]": { ...swapping, ...IO_WAIT_SIGNALS } });
    expect(listed).toEqual(expect.arrayContaining(["hosts swap_free", "hosts cpu_wio"]));
    expect(summary).toMatch(/The hosts of job 1 \(blast, eva\) used 36.\d GiB of swap space, on average\.$/);
  });

  test.each([
    ["net_speed", 100, 10],
    ["bytes_out", 1.1e9, 1.1e8],
  ])("detects a network card running at a tenth of its speed from %s", async (metric, usual, slow) => {
    const { listed, summary } = await compare({
      "cn[01-60]": { [metric]: usual },
      cn33: { [metric]: during(slow, usual) },
    });
    expect([listed, summary.includes("cn33"), summary.includes("job")]).toEqual([[`hosts ${metric}`], true, false]);
  });

  test("ranks a large change in a high percentage above a larger relative change in a near-zero percentage", async () => {
    const { listed, response } = await compare({
      nfs1: { io_busymax: during(98, 27), cpu_steal: during(0.5, 0.01) },
    });
    expect([listed, response.slight]).toEqual([["nfs1 io_busymax"], ["cpu_steal"]]);
  });
});

describe("a change", () => {
  const summarizeDisks = async (io_busymax: Signals[string], overrides?: Partial<Situation>) =>
    (await compare({ nfs1: { io_busymax } }, overrides)).summary;
  const createSpikySignal = (minute: number) => (minute % 30 === -7 ? 100 : 27);
  const busySince = (start: number) => during(98, 27, start);

  test.each<[string, Signals[string], Partial<Situation>, RegExp]>([
    [
      "that began before the selection is reported with its actual start time",
      busySince(-12),
      {},
      /^From 14:38, the disks/,
    ],
    ["in part of the selection is found", during(98, 27, 20, 30), {}, /^From 15:10, the disks of nfs1 were 9/],
    ["is not hidden by brief spikes before it", during(98, createSpikySignal), {}, /^From 14:50/],
    ["in a single sample is ignored", during(98, 27, 5, 6), {}, /^Nothing was unusual in this period\.$/],
    [
      "within the range of the preceding period is ignored",
      during(98, during(98, 27, -60, -40)),
      {},
      /^Nothing was unusual/,
    ],
    [
      "that also happened on one earlier day is reported with a note about that day",
      during(98, during(98, 27, -3 * DAY, 35 - 3 * DAY)),
      {},
      /As on 1 of 7 earlier/,
    ],
    ["that exceeds the usual daily change is listed", during(98, daily(during(45, 27))), {}, /^From 14:50/],
    [
      "is reported with a note if there are no earlier days to compare with",
      busySince(0),
      { history: 200 },
      /There is no earlier day to compare with\.$/,
    ],
    ["cannot be found without a preceding period", busySince(0), { history: 0 }, /^Nothing can be compared/],
    ["that began hours ago does not differ from the preceding period", busySince(-300), {}, /^Nothing was unusual/],
    [
      "that began hours ago is different from yesterday",
      busySince(-300),
      { comparison: "yesterday" },
      /^From the start, the disks/,
    ],
    [
      "that began days ago is different from last week",
      busySince(-3 * DAY),
      { comparison: "week" },
      /^From the start, the disks/,
    ],
    [
      "that lasts an hour is found within a day",
      during(98, 27, 600, 660),
      { minutes: DAY, at: "00:00", everyS: 600 },
      /^From 10:00/,
    ],
    ["is found with a sample every five minutes", busySince(0), { everyS: 300 }, /^From 14:50/],
  ])("%s", async (_, signal, overrides, expected) => expect(await summarizeDisks(signal, overrides)).toMatch(expected));

  test.each([
    [60, /From 14:54, fan_speed/],
    [300, /At about the same time, fan_speed/],
  ])(
    "is ordered relative to a change four minutes earlier only if a sample interval of %i s is short enough",
    async (everyS, expected) => {
      const { summary } = await compare(
        { nfs1: { io_busymax: busySince(0) }, cn07: { fan_speed: during(0, 8_600, 4) } },
        { everyS },
      );
      expect(summary).toMatch(expected);
    },
  );

  test("in a large cluster is compared with three earlier days", async () => {
    const cpu_wio = during(30, 0.5);
    const hosts = { "cn[001-210]": { cpu_wio, io_busymax: daily(during(90, 1)) } };
    const { response } = await analyzeSituation({ hosts });
    expect(response).toMatchObject({
      changes: [{ metric: "cpu_wio", days: 3 }],
      asUsual: [{ metric: "io_busymax", sameDays: 3 }],
    });
  });

  test("in both a total and its components is reported on a single line", async () => {
    const { response } = await compare({
      "cn[01-60]": { cpu_user: during(40, 90), cpu_idle: during(57, 7.5) },
    });
    expect(response.changes.map(({ metric, also }) => [metric, also])).toEqual([["cpu_user", ["cpu_idle"]]]);
  });

  test("in a counter is reported as a change in its rate", async () => {
    const nfs_calls = (minute: number) => 1e9 + 60 * (100 * minute + 5_000 * Math.max(0, minute));
    const { response } = await compare(
      { nfs1: { nfs_calls } },
      { counters: ["nfs_calls"], units: { nfs_calls: "calls" } },
    );
    expect(response.changes).toMatchObject([{ isRate: true, units: "calls/s", before: 100, during: 5_100 }]);
  });

  test("on one host is found when only that host is selected", async () => {
    const { listed } = await compare({ ...SLOW_HOUR, cn50: { fan_speed: during(0, 8_600) } }, { host: "cn50" });
    expect(listed).toEqual(["cn50 fan_speed"]);
  });

  test("is not masked by a permanently broken host", async () => {
    const hosts = { "cn[01-30]": { fan_speed: daily(during(4_000, 8_600, -50, -30)) }, cn59: { fan_speed: 0 } };
    expect((await compare({ ...hosts, cn60: { fan_speed: during(0, 8_600) } })).listed).toEqual(["hosts fan_speed"]);
  });
});

describe("missing measurements", () => {
  test.each<[string, Record<string, Signals>, string, string[]]>([
    ["stopped on all hosts", { "cn[01-60],nfs[1]": { cpu_temp: during(undefined, 68) } }, "cpu_temp", []],
    ["stopped on one host", { cn07: { cpu_temp: during(undefined, 68) } }, "cpu_temp", ["cn07"]],
    ["never existed on the server", { nfs1: { io_busymax: undefined } }, "io_busymax", ["nfs1"]],
  ])("are never reported as unchanged when the metric %s", async (_, changedHosts, metric, hosts) => {
    const { response } = await compare(changedHosts);
    expect(response.unmeasured).toContainEqual({ metric, hosts });
    expect([response.changes, response.unchanged.includes(metric)]).toEqual([[], false]);
  });

  test.each([
    ["nfs1", "From 15:00, nfs1 did not report."],
    ["cn[01-60],nfs1", "Nothing was unusual in this period. No values were recorded for 12 min of this period."],
  ])("are reported when %s stop reporting", async (hosts, expected) => {
    expect((await compare({}, { silent: { [hosts]: (minute) => minute >= 10 && minute < 22 } })).summary).toBe(
      expected,
    );
  });
});

describe("jobs", () => {
  test("of other users are anonymized", async () => {
    const { lines } = await compare(SLOW_HOUR, {
      jobs: [{ id: "1", name: "blast", hosts: "cn[01-06]", isHidden: true }],
    });
    expect(lines.join("\n")).toContain("The hosts of another user's job sent");
  });

  test("are attributed only the host usage that occurred during their run time", async () => {
    const jobs = [
      { id: "8", name: "earlier", hosts: "cn[01-06]", to: 10 },
      { id: "9", name: "later", hosts: "cn[01-06]", from: 10 },
    ];
    const { summary } = await compare({ "cn[01-06]": { bytes_out: during(5e8, 2e7, 10) } }, { jobs });
    expect(summary).toContain("The hosts of job 9 (later, eva) sent");
  });

  test.each([
    ["at the time of the change", 60, true],
    ["at another time", 200, false],
  ])("that sent data %s are blamed only if the traffic coincides with the change", async (_, from, isNamed) => {
    const hosts = {
      "cn[01-60]": { bytes_out: during(5e8, 2e7, -100, -60) },
      "cn[01-06]": { bytes_out: during(5e8, 2e7, from, from + 60) },
      nfs1: { bytes_in: during(3.6e9, 7e8, 60, 120) },
    };
    const { summary } = await compare(hosts, { minutes: 360, at: "06:00", everyS: 360 });
    expect(summary.includes("blast")).toBe(isNamed);
  });

  test("are not blamed for traffic that may have gone to a shared host", async () => {
    const hosts = { nfs1: BUSY_SERVER, cn01: { bytes_out: during(3e9, 2e7) }, cn02: { bytes_in: during(3e9, 2e7) } };
    expect((await compare(hosts, { jobs: [...JOBS, { id: "4", hosts: "cn02" }] })).summary).not.toContain("job");
  });

  test("are reported as unknown rather than empty when there is no scheduler", async () => {
    const { response, lines } = await analyzeSituation({ hosts: { "cn[1-4]": BUSY_HOST } });
    expect([response.jobs, lines.at(-1)]).toEqual([null, 'Not measured: RDMA, servers (see "infra"), jobs']);
  });
});
