/** Tests the output of `grate hosts` and `grate alerts`. */
import { describe, expect, test } from "vitest";
import { formatAlerts } from "../../../cli/commands/inspect/alerts-output.js";
import { listHostRows } from "../../../cli/commands/inspect/host-rows.js";
import { formatHosts } from "../../../cli/commands/inspect/hosts-output.js";
import type { OutputOptions } from "../../../cli/terminal/output.js";
import type { Alert, AlertEvent } from "../../../core/model/alerts/alert.js";
import { EMPTY_ALERTS, makeIncident, makeSilence } from "../../support/alerts.js";
import { buildStore, type HostSpec, NOW_MS } from "./changes.js";

const PLAIN_OUTPUT: OutputOptions = { json: false, header: true, color: false, width: 80 };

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

  test("prints one line per host in natural order, with down hosts also listed at the top", () => {
    expect(formatHosts(buildStore({ khab: [busy, dead, { name: "node3" }] }), PLAIN_OUTPUT)).toEqual([
      "khab: 2 of 3 hosts up, down: node2",
      "HOST    STATE    AGE  CPUS  LOAD1  CPU%  MEM%",
      "node2   down   2h 5m     -      -     -     -",
      "node3   up        3s     -      -     -     -",
      "node10  up        3s     8   7.50    97    60",
    ]);
  });

  test("shows the hosts' last known state while no source is responding", () => {
    const hosts = [dead, { name: "node3", silenceS: 253 }];
    const reachability = { answeredMs: NOW_MS - 250_000, silentSources: ["gmond1"] };
    const [summary = "", ...lines] = formatHosts(buildStore({ khab: hosts }, {}, [], reachability), {
      ...PLAIN_OUTPUT,
      width: 120,
    });
    expect(summary.replace(/\d\d:\d\d/, "TIME")).toBe(
      "khab: no response from gmond1 for 4m 10s; host data as of TIME: 1 of 2 up, down: node2",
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
  ])("filters by %j", (names, expected) => {
    expect(formatHosts(buildStore({ khab: [dead, { name: "node3" }] }), PLAIN_OUTPUT, names)).toEqual(expected);
  });

  test("adds a cluster column when there are several clusters, and prints only host rows when the header is disabled", () => {
    const store = buildStore({ a: [{ name: "x" }], b: [{ name: "y", silenceS: 80 }] });
    expect(formatHosts(store, { ...PLAIN_OUTPUT, header: false })).toEqual([
      "a  x  up        3s  -  -  -  -",
      "b  y  down  1m 20s  -  -  -  -",
    ]);
  });

  test("shows temperatures if any host reports them", () => {
    const store = buildStore(
      {
        a: [
          { name: "x", values: { cpu_temp: 61.6, inlet: 20, template: 99, grate_probe_ok_temperature: 100 } },
          { name: "y" },
        ],
      },
      { inlet: "Celsius" },
    );
    expect(formatHosts(store, PLAIN_OUTPUT).slice(1)).toEqual([
      "HOST  STATE  AGE  CPUS  LOAD1  CPU%  MEM%  TEMP",
      "x     up      3s     -      -     -     -    62",
      "y     up      3s     -      -     -     -     -",
    ]);
  });

  test("stays within 80 columns, even with a very long name", () => {
    const store = buildStore({ khab: [{ ...busy, name: "a-very-long-name.of-a-node.in.a.deep.domain" }, dead] });
    for (const line of formatHosts(store, PLAIN_OUTPUT)) expect(line.length).toBeLessThanOrEqual(80);
  });

  test("malicious names cannot inject terminal control sequences", () => {
    const store = buildStore({ "\u009b2J": [{ name: "a\u202eb" }, { name: "\u009bx", silenceS: 999 }] });
    for (const json of [true, false]) {
      const text = formatHosts(store, { ...PLAIN_OUTPUT, json }).join("");
      expect(text).not.toMatch(/[\u0080-\u009f\u202e]/);
      expect(text).toContain("\\u202e");
    }
  });

  test("JSON includes everything, with unknown values as null", () => {
    const text = formatHosts(buildStore({ khab: [{ name: "node1" }] }), { ...PLAIN_OUTPUT, json: true }).join("\n");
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

  test("handles an empty host list", () => {
    expect(formatHosts(buildStore({}), PLAIN_OUTPUT)).toEqual([
      'no hosts yet; "grate status" shows whether the sources are working',
    ]);
    expect(formatHosts(buildStore({}), { ...PLAIN_OUTPUT, header: false })).toEqual([]);
  });

  test.each<[string, HostSpec["values"], Partial<Record<"cpuPercent" | "memoryPercent" | "load1", number | null>>]>([
    ["idle and I/O wait time do not count as CPU usage", { cpu_idle: 60, cpu_wio: 15 }, { cpuPercent: 25 }],
    ["works without cpu_wio", { cpu_idle: 60 }, { cpuPercent: 40 }],
    ["handles rounding above 100", { cpu_idle: 101 }, { cpuPercent: 0 }],
    ["CPU is unknown without cpu_idle", { cpu_user: 60 }, { cpuPercent: null }],
    ["caches count as free memory", { mem_total: 100, mem_free: 10, mem_cached: 40 }, { memoryPercent: 50 }],
    [
      "uses the kernel's estimate of available memory",
      { mem_total: 100, mem_free: 10, mem_available: 30 },
      { memoryPercent: 70 },
    ],
    ["memory is unknown without mem_total", { mem_free: 10 }, { memoryPercent: null }],
    ["handles a total of zero", { mem_total: 0, mem_free: 0 }, { memoryPercent: null }],
    ["shows a value that was renewed in time", { load_one: [1.5, 239] }, { load1: 1.5 }],
    ["detects an overdue value", { load_one: [1.5, 240] }, { load1: null }],
  ])("%s", (_, values = {}, expected) => {
    expect(listHostRows(buildStore({ a: [{ name: "x", values }] }))[0]).toMatchObject(expected);
  });
});

describe("alerts", () => {
  const createAlert = (host: string, change: Partial<Alert> = {}): Alert => ({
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
    const alerts = ["node03", "node01", "node02"].map((host) => createAlert(host));
    const pending = createAlert("node07", {
      state: "pending",
      firedAtMs: 0,
      incident: "",
      severity: "warning",
      trigger: "load",
    });
    expect(formatAlerts({ ...EMPTY_ALERTS, alerts: [...alerts, pending] }, NOW_MS, PLAIN_OUTPUT)).toEqual([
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
  ])("derives the subject %s from the alert labels", (subject, labels) => {
    const alerts = labels.map((entry) => createAlert("", { labels: entry }));
    const lines = formatAlerts({ ...EMPTY_ALERTS, alerts }, NOW_MS, { ...PLAIN_OUTPUT, header: false, width: 200 });
    expect(lines.map((line) => line.split(/ {2,}/)[4])).toEqual([subject]);
  });

  test("prints a message if there are no alerts, unless the header is disabled", () => {
    expect(formatAlerts(EMPTY_ALERTS, NOW_MS, PLAIN_OUTPUT)).toEqual(["no alerts"]);
    expect(formatAlerts(EMPTY_ALERTS, NOW_MS, { ...PLAIN_OUTPUT, header: false })).toEqual([]);
  });

  test("lists events after the alerts, newest first", () => {
    expect(formatAlerts({ ...EMPTY_ALERTS, events: [event] }, NOW_MS, PLAIN_OUTPUT)).toEqual([
      "no alerts",
      "",
      "TIME                  EVENT  MESSAGE",
      "2023-11-14T22:13:20Z  fired  cpu-too-hot fired on node1",
    ]);
  });

  test("wraps long lists without dropping any entries", () => {
    const alerts = Array.from({ length: 40 }, (_, i) =>
      createAlert("", { labels: { cluster: i < 39 ? "khab" : "other", host: `node${i * 2}` } }),
    );
    const lines = formatAlerts({ ...EMPTY_ALERTS, alerts }, NOW_MS, PLAIN_OUTPUT);
    expect(lines.every((line) => line.length <= 80)).toBe(true);
    const shown = lines.join("").replaceAll(" ", "");
    expect(shown).toContain(`node[${Array.from({ length: 39 }, (_, i) => i * 2).join(",")}](39hosts)`);
    expect(shown).toContain("node78");
  });

  test("shows the values of one alert instead of a long condition", () => {
    const condition = `${"cpu_temp > 70 and ".repeat(5)}up`;
    const alerts = [85, 86].map((celsius, i) => createAlert(`node${i}`, { condition, evidence: `${celsius} °C` }));
    const [, line] = formatAlerts({ ...EMPTY_ALERTS, alerts }, NOW_MS, { ...PLAIN_OUTPUT, width: 200 });
    expect(line).toMatch(/node\[0-1\] +for example, node0: 85 °C$/);
  });

  test("shows the earliest notification that is due for a group of alerts", () => {
    const alerts = [300_000, 120_000].map((waitMs, i) =>
      createAlert(`node${i}`, { audience: { notices: [{ receiver: "ops", state: "due", atMs: NOW_MS + waitMs }] } }),
    );
    const [, line] = formatAlerts({ ...EMPTY_ALERTS, alerts }, NOW_MS, { ...PLAIN_OUTPUT, width: 200 });
    expect(line).toMatch(/ops in 2m$/);
  });

  test("hosts that share a note share a line", () => {
    const createNotes = (prefix: string, count: number, text: string, by: string) =>
      Array.from({ length: count }, (_, i) => {
        const subject = { cluster: "khab", host: `node${i + 1}`, incident: "" };
        return { ...subject, id: `${prefix}${i}`, text, by, atMs: NOW_MS - 60_000 * (i + 1), closedMs: 0 };
      });
    const notes = [
      ...createNotes("scheduler-", 120, "NHC: /scratch hangs", "root"),
      ...createNotes("n", 2, "RMA", "eva"),
    ];
    expect(formatAlerts({ ...EMPTY_ALERTS, notes }, NOW_MS, PLAIN_OUTPUT).slice(2)).toEqual([
      "NOTE       AGE  ABOUT                    TEXT",
      "scheduler   2h  node[1-120] (120 hosts)  NHC: /scratch hangs (root)",
      "2 notes     2m  node[1-2]                RMA (eva)",
    ]);
  });

  test("lists active incidents and silences below the alerts", () => {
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
    expect(formatAlerts({ ...EMPTY_ALERTS, incidents, silences }, NOW_MS, { ...PLAIN_OUTPUT, width: 200 })).toEqual([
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

  test("lists open notes below the alerts", () => {
    const about = { cluster: "khab", host: "node1", incident: "", by: "op1", atMs: NOW_MS - 3_600_000 };
    const notes = [
      { ...about, id: "n1-run", text: "vendor case 4711", closedMs: 0 },
      { ...about, id: "n2-run", text: "fine", closedMs: NOW_MS },
    ];
    expect(formatAlerts({ ...EMPTY_ALERTS, notes }, NOW_MS, PLAIN_OUTPUT).slice(2)).toEqual([
      "NOTE    AGE  ABOUT  TEXT",
      "n1-run   1h  node1  vendor case 4711 (op1)",
    ]);
  });

  test("JSON lists every alert separately", () => {
    const result = { ...EMPTY_ALERTS, alerts: [createAlert("node1"), createAlert("node2")], events: [event] };
    const parsed = JSON.parse(formatAlerts(result, NOW_MS, { ...PLAIN_OUTPUT, json: true }).join("\n"));
    const labels = ["node1", "node2"].map((host) => ({ cluster: "khab", host }));
    expect(parsed.alerts.map((entry: Alert) => entry.labels)).toEqual(labels);
    expect(parsed.alerts[0]).toMatchObject({ firedAt: "2023-11-14T22:12:20Z", activeAt: "2023-11-14T22:11:20Z" });
    expect(parsed.events).toEqual([{ ...event, timeMs: undefined, time: "2023-11-14T22:13:20Z" }]);
  });
});
