/** The output of `grate hosts` and `grate alerts`. */
import { describe, expect, test } from "vitest";
import { formatAlerts } from "../../../cli/commands/inspect/alerts-output.js";
import { hostRows } from "../../../cli/commands/inspect/host-rows.js";
import { formatHosts } from "../../../cli/commands/inspect/hosts-output.js";
import type { OutputOptions } from "../../../cli/terminal/output.js";
import type { Alert, AlertEvent } from "../../../core/model/alerts/alert.js";
import { makeIncident, makeSilence, NOTHING } from "../../support/alerts.js";
import { type HostSpec, NOW_MS, storeOf } from "./changes.js";

const PLAIN: OutputOptions = { json: false, header: true, color: false, width: 80 };

describe("hosts", () => {
  const busy: HostSpec = {
    name: "node10",
    values: {
      cpu_num: 8,
      load_one: 7.5,
      cpu_idle: 2,
      cpu_wio: 1,
      mem_total: 1000,
      mem_free: 100,
      mem_buffers: 50,
      mem_cached: 250,
    },
  };
  const dead: HostSpec = { name: "node2", silenceS: 7_500, values: { cpu_num: [8, 1_000] } };

  test("one line per host, in natural order; those that are down are also named on top", () => {
    expect(formatHosts(storeOf({ khab: [busy, dead, { name: "node3" }] }), PLAIN)).toEqual([
      "khab: 2 of 3 hosts up, down: node2",
      "HOST    STATE    AGE  CPUS  LOAD1  CPU%  MEM%",
      "node2   down   2h 5m     -      -     -     -",
      "node3   up        3s     -      -     -     -",
      "node10  up        3s     8   7.50    97    60",
    ]);
  });

  test("while no source answers, hosts are shown as they were", () => {
    const hosts = [dead, { name: "node3", silenceS: 253 }];
    const answer = { answeredMs: NOW_MS - 250_000, silentSources: ["gmond1"] };
    const [summary = "", ...lines] = formatHosts(storeOf({ khab: hosts }, {}, [], answer), { ...PLAIN, width: 120 });
    expect(summary.replace(/\d\d:\d\d/, "TIME")).toBe(
      "khab: no answer from gmond1 for 4m 10s; hosts as of TIME: 1 of 2 up, down: node2",
    );
    expect(lines.map((line) => line.slice(0, 22))).toEqual([
      "HOST   STATE       AGE",
      "node2  down      2h 5m",
      "node3  unknown  4m 13s",
    ]);
  });

  test.each([
    [
      ["node3", "x*"],
      ["HOST   STATE  AGE  CPUS  LOAD1  CPU%  MEM%", "node3  up      3s     -      -     -     -"],
    ],
    [["node4"], ["no host matches"]],
  ])("only %j", (names, expected) => {
    expect(formatHosts(storeOf({ khab: [dead, { name: "node3" }] }), PLAIN, names)).toEqual(expected);
  });

  test("several clusters get a column; without a header, only hosts are printed", () => {
    const store = storeOf({ a: [{ name: "x" }], b: [{ name: "y", silenceS: 80 }] });
    expect(formatHosts(store, { ...PLAIN, header: false })).toEqual([
      "a  x  up        3s  -  -  -  -",
      "b  y  down  1m 20s  -  -  -  -",
    ]);
  });

  test("temperatures are shown if any host has one", () => {
    const store = storeOf(
      {
        a: [
          { name: "x", values: { cpu_temp: 61.6, inlet: 20, template: 99, grate_probe_ok_temperature: 100 } },
          { name: "y" },
        ],
      },
      { inlet: "Celsius" },
    );
    expect(formatHosts(store, PLAIN).slice(1)).toEqual([
      "HOST  STATE  AGE  CPUS  LOAD1  CPU%  MEM%  TEMP",
      "x     up      3s     -      -     -     -    62",
      "y     up      3s     -      -     -     -     -",
    ]);
  });

  test("stays within 80 columns, even with a very long name", () => {
    const store = storeOf({ khab: [{ ...busy, name: "a-very-long-name.of-a-node.in.a.deep.domain" }, dead] });
    for (const line of formatHosts(store, PLAIN)) expect(line.length).toBeLessThanOrEqual(80);
  });

  test("hostile names cannot harm the terminal", () => {
    const store = storeOf({ "\u009b2J": [{ name: "a\u202eb" }, { name: "\u009bx", silenceS: 999 }] });
    for (const json of [true, false]) {
      const text = formatHosts(store, { ...PLAIN, json }).join("");
      expect(text).not.toMatch(/[\u0080-\u009f\u202e]/);
      expect(text).toContain("\\u202e");
    }
  });

  test("JSON has everything, unknown as null", () => {
    const text = formatHosts(storeOf({ khab: [{ name: "node1" }] }), { ...PLAIN, json: true }).join("\n");
    expect(JSON.parse(text)).toEqual({
      now: "2023-11-14T22:13:20Z",
      hosts: [
        {
          cluster: "khab",
          host: "node1",
          state: "up",
          reported: "2023-11-14T22:13:17Z",
          cpus: null,
          load1: null,
          cpuPercent: null,
          memoryPercent: null,
          celsius: null,
        },
      ],
      summaries: [],
    });
  });

  test("no hosts at all", () => {
    expect(formatHosts(storeOf({}), PLAIN)).toEqual(['no hosts yet; "grate status" shows whether the sources work']);
    expect(formatHosts(storeOf({}), { ...PLAIN, header: false })).toEqual([]);
  });

  test.each<[string, HostSpec["values"], Partial<Record<"cpuPercent" | "memoryPercent" | "load1", number | null>>]>([
    ["idle and waiting do not count as work", { cpu_idle: 60, cpu_wio: 15 }, { cpuPercent: 25 }],
    ["no wio", { cpu_idle: 60 }, { cpuPercent: 40 }],
    ["rounding above 100", { cpu_idle: 101 }, { cpuPercent: 0 }],
    ["no idle", { cpu_user: 60 }, { cpuPercent: null }],
    ["caches count as free", { mem_total: 100, mem_free: 10, mem_cached: 40 }, { memoryPercent: 50 }],
    ["the kernel's estimate", { mem_total: 100, mem_free: 10, mem_available: 30 }, { memoryPercent: 70 }],
    ["no total", { mem_free: 10 }, { memoryPercent: null }],
    ["a total of nothing", { mem_total: 0, mem_free: 0 }, { memoryPercent: null }],
    ["a value renewed in time", { load_one: [1.5, 239] }, { load1: 1.5 }],
    ["a value that should have been renewed", { load_one: [1.5, 240] }, { load1: null }],
  ])("%s", (_, values = {}, expected) => {
    expect(hostRows(storeOf({ a: [{ name: "x", values }] }))[0]).toMatchObject(expected);
  });
});

describe("alerts", () => {
  const alert = (host: string, change: Partial<Alert> = {}): Alert => ({
    trigger: "cpu-too-hot",
    labels: { cluster: "khab", host },
    severity: "critical",
    state: "firing",
    condition: "cpu_temp > 70",
    evidence: "cpu_temp = 85 Celsius",
    activeAtMs: NOW_MS - 120_000,
    firedAtMs: NOW_MS - 60_000,
    incident: "e1",
    ...change,
  });
  const event: AlertEvent = {
    sequence: 7,
    timeMs: NOW_MS,
    kind: "fired",
    trigger: "cpu-too-hot",
    labels: { cluster: "khab", host: "node1" },
    severity: "critical",
    incident: "e1",
    message: "cpu-too-hot fired on node1",
    details: {},
  };

  test("hosts that share an alert share a line", () => {
    const alerts = ["node03", "node01", "node02"].map((host) => alert(host));
    const pending = alert("node07", {
      state: "pending",
      firedAtMs: 0,
      incident: "",
      severity: "warning",
      trigger: "load",
    });
    expect(formatAlerts({ ...NOTHING, alerts: [...alerts, pending] }, NOW_MS, PLAIN)).toEqual([
      "SEVERITY  STATE    SINCE  TRIGGER      HOSTS        EVIDENCE",
      "critical  firing      1m  cpu-too-hot  node[01-03]  cpu_temp > 70",
      "warning   pending     2m  load         node07       cpu_temp = 85 Celsius",
    ]);
  });

  test.each<[string, Alert["labels"][]]>([
    ["source ganglia", [{ source: "ganglia" }]],
    ["cluster khab", [{ cluster: "khab" }]],
    ["rack r[1-2]", [{ rack: "r1" }, { rack: "r2" }]],
    ["node[1-2]", ["node1", "node2"].map((host, i) => ({ cluster: "khab", host, rack: `r${i}`, team: "x" }))],
    ["node1, disk sda; node1, disk sdb", ["sda", "sdb"].map((disk) => ({ cluster: "khab", host: "node1", disk }))],
  ])("an alert need not be about a host: %s", (subject, labels) => {
    const alerts = labels.map((one) => alert("", { labels: one }));
    const lines = formatAlerts({ ...NOTHING, alerts }, NOW_MS, { ...PLAIN, header: false, width: 200 });
    expect(lines.map((line) => line.split(/ {2,}/)[4])).toEqual([subject]);
  });

  test("without alerts there is a message, or nothing if there is no header", () => {
    expect(formatAlerts(NOTHING, NOW_MS, PLAIN)).toEqual(["no alerts"]);
    expect(formatAlerts(NOTHING, NOW_MS, { ...PLAIN, header: false })).toEqual([]);
  });

  test("events follow, newest first", () => {
    expect(formatAlerts({ ...NOTHING, events: [event] }, NOW_MS, PLAIN)).toEqual([
      "no alerts",
      "",
      "TIME                  EVENT  MESSAGE",
      "2023-11-14T22:13:20Z  fired  cpu-too-hot fired on node1",
    ]);
  });

  test("long lists are wrapped, and nothing is lost", () => {
    const alerts = Array.from({ length: 40 }, (_, i) =>
      alert("", { labels: { cluster: i < 39 ? "khab" : "other", host: `node${i * 2}` } }),
    );
    const lines = formatAlerts({ ...NOTHING, alerts }, NOW_MS, PLAIN);
    expect(lines.every((line) => line.length <= 80)).toBe(true);
    const hosts = lines.map((line) => line.slice(lines[0]?.indexOf("HOSTS"), lines[0]?.indexOf("EVIDENCE")));
    const shown = hosts.join("").replaceAll(" ", "");
    expect(shown).toBe(`HOSTSnode[${Array.from({ length: 39 }, (_, i) => i * 2).join(",")}]node78`);
  });

  test("incidents and silences are listed below, except those that are over", () => {
    const openedMs = NOW_MS - 300_000;
    const acknowledgement = { by: "eva", note: "fan ordered", atMs: openedMs, untilMs: 0, covered: 1 };
    const incidents = [
      makeIncident({ openedMs, acknowledgement, notified: [{ receiver: "ops", lastMs: openedMs, isEnded: false }] }),
      makeIncident({ id: "i7", openedMs, acknowledgement: { ...acknowledgement, silenced: "silenced by ben: BIOS" } }),
      makeIncident({ id: "i2", openedMs, next: { receiver: "ops", kind: "firing", atMs: NOW_MS + 20_000 } }),
      makeIncident({ id: "i3", openedMs, firing: 0, clearedMs: NOW_MS }),
      makeIncident({ id: "i4", openedMs, suppressed: [{ reason: "caused by host-down", count: 1 }] }),
      makeIncident({ id: "i5", openedMs, severity: "info", sending: "never" }),
      makeIncident({ id: "i6", openedMs, severity: "warning", sending: "weekly" }),
    ];
    const silences = [makeSilence({ untilMs: NOW_MS + 7_200_000, firing: 3 })];
    expect(formatAlerts({ ...NOTHING, incidents, silences }, NOW_MS, { ...PLAIN, width: 200 })).toEqual([
      "no alerts",
      "",
      "INCIDENT  SEVERITY  SINCE  TRIGGER      PLACE  NOTIFICATIONS",
      "i1-run:1  critical     5m  cpu-too-hot  node1  ops notified 5m ago; acknowledged by eva: fan ordered",
      "i7:1      critical     5m  cpu-too-hot  node1  acknowledged by eva: fan ordered; silenced by ben: BIOS",
      "i2:1      critical     5m  cpu-too-hot  node1  ops will be notified in 20s",
      "i4:1      critical     5m  cpu-too-hot  node1  held back: caused by host-down",
      "i5:1      info         5m  cpu-too-hot  node1  only shown here",
      "i6:1      warning      5m  cpu-too-hot  node1  in the weekly report",
      "",
      "SILENCE   ENDS  FIRING  WHAT                         WHY",
      "s1-run   in 2h       3  node[01-40] in cluster khab  BIOS update (eva)",
    ]);
  });

  test("open notes are listed below, too", () => {
    const about = { cluster: "khab", host: "node1", incident: "", by: "op1", atMs: NOW_MS - 3_600_000 };
    const notes = [
      { ...about, id: "n1-run", text: "vendor case 4711", closedMs: 0 },
      { ...about, id: "n2-run", text: "fine", closedMs: NOW_MS },
    ];
    expect(formatAlerts({ ...NOTHING, notes }, NOW_MS, PLAIN).slice(2)).toEqual([
      "NOTE    AGE  ABOUT  TEXT",
      "n1-run   1h  node1  vendor case 4711 (op1)",
    ]);
  });

  test("JSON lists every alert separately", () => {
    const result = { ...NOTHING, alerts: [alert("node1"), alert("node2")], events: [event] };
    const parsed = JSON.parse(formatAlerts(result, NOW_MS, { ...PLAIN, json: true }).join("\n"));
    const labels = ["node1", "node2"].map((host) => ({ cluster: "khab", host }));
    expect(parsed.alerts.map((one: Alert) => one.labels)).toEqual(labels);
    expect(parsed.alerts[0]).toMatchObject({ firedAt: "2023-11-14T22:12:20Z", activeAt: "2023-11-14T22:11:20Z" });
    expect(parsed.events).toEqual([{ ...event, timeMs: undefined, time: "2023-11-14T22:13:20Z" }]);
  });
});
