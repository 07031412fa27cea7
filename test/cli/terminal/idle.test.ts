/** The output of `grate jobs --idle` and `grate explain`. */

import { expect, test } from "vitest";
import { formatExplanation } from "../../../cli/commands/inspect/explain-output.js";
import { formatIdle } from "../../../cli/terminal/idle.js";
import type { HostExplanation, IdleAnswer } from "../../../core/control-port/idle-response.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

const NOW = Date.UTC(2026, 10, 21, 20);
const OPTIONS = { json: false, header: true, color: false, width: 100 };

const JOB = {
  id: "48213",
  name: "relax.py",
  user: "eva",
  partition: "batch",
  startMs: NOW - 5 * HOUR_MS,
  hosts: 8,
  cores: 256,
};
const finding = (host: string, changes: Partial<IdleAnswer["idle"][number]> = {}): IdleAnswer["idle"][number] => ({
  cluster: "khab",
  host,
  jobs: ["48213"],
  sinceMs: NOW - 2 * HOUR_MS,
  reason: "not-started",
  words: {},
  evidence: [{ measure: "cpu-unknown", words: {} }],
  ...changes,
});

const idle = (findings: IdleAnswer["idle"], changes: Partial<IdleAnswer> = {}) =>
  formatIdle({ idle: findings, jobs: [JOB], isWatched: true, ...changes }, NOW, OPTIONS);

test("one line for each job and cause", () => {
  expect(
    idle([finding("cn02"), finding("cn03"), finding("cn09", { jobs: ["1\u001b"], reason: "not-measured" })]),
  ).toEqual([
    "JOB    USER  HOSTS      SINCE  CAUSE",
    "48213  eva   cn[02-03]     2h  has done nothing since the job began",
    "1\\x1b        cn09          2h  is not measured",
  ]);
});

test.each([
  [true, "no allocated host is idle"],
  [
    false,
    "idle hosts are not monitored: the configuration needs trigger-packs: [cluster], and a source of type scheduler",
  ],
])("nothing is idle, watched: %s", (isWatched, line) => {
  expect(idle([], { isWatched })).toEqual([line]);
});

test("as JSON with times", () => {
  const [text = ""] = formatIdle({ idle: [finding("cn02")], jobs: [], isWatched: true }, NOW, {
    ...OPTIONS,
    json: true,
  });
  expect(JSON.parse(text).idle).toEqual([
    {
      cluster: "khab",
      host: "cn02",
      jobs: ["48213"],
      since: "2026-11-21T18:00:00Z",
      cause: "not-started",
      summary: "has done nothing since the job began",
      evidence: ["CPU: not measured"],
      advice: expect.stringMatching(/^If this is an unused session/),
    },
  ]);
});

const host = (changes: Partial<HostExplanation>): HostExplanation => ({
  cluster: "khab",
  host: "cn02",
  silentS: 0,
  isRunning: true,
  diskFullS: null,
  notes: [],
  unanswered: null,
  jobs: [JOB],
  use: [{ measure: "gpu", words: { busy: "95 %" } }],
  finding: null,
  alerts: [],
  node: { state: "available", reason: "", reasonSinceMs: 0, cores: 32, allocatedCores: 32 },
  ...changes,
});
const explained = (changes: Partial<HostExplanation>) => formatExplanation([host(changes)], NOW, OPTIONS).join("\n");

test("a host that is well used", () => {
  expect(explained({})).toBe(`cn02 (khab): up
Scheduler: available; jobs hold 32 of 32 cores
Job 48213 (relax.py) by eva, on 8 hosts, for 5h

In the last 30 minutes:
  GPU: 95 % busy

No alerts`);
});

test.each<[string, Partial<HostExplanation>, string]>([
  [
    "an idle one",
    { finding: finding("cn02") },
    "Idle for 2h: has done nothing since the job began.\n  CPU: not measured\nIf this is",
  ],
  ["a dead one", { silentS: 3_600, isRunning: false }, "cn02 (khab): down, silent for 1h\n"],
  [
    "one without a gmond",
    { silentS: 3_600 },
    "cn02 (khab): up, but not measuring: it answers, but has sent no data for 1h\n",
  ],
  [
    "one whose source is silent",
    { unanswered: { answeredMs: NOW - 250_000, silentSources: ["gmond1"] } },
    "cn02 (khab): unknown: no answer from gmond1 for 4m",
  ],
  [
    "a disk that fills up",
    { diskFullS: 7_200 },
    "95 % busy\n\nAt this rate the fullest disk will be full in 80 to 180 min\n\nNo alerts",
  ],
  ["no scheduler", { node: null, jobs: [] }, "Unknown to the scheduler\n"],
  [
    "a drained one",
    {
      jobs: [],
      node: {
        state: "drained",
        reason: "fan",
        reasonBy: "op1",
        reasonSinceMs: NOW - HOUR_MS,
        cores: 32,
        allocatedCores: 0,
      },
    },
    "Scheduler: drained for 1h: fan (op1); no job holds it\n",
  ],
  [
    "its notes",
    { notes: [{ text: "vendor case 4711", by: "op1", atMs: NOW - HOUR_MS }] },
    "95 % busy\n\nNote: vendor case 4711 (op1, 1h ago)\n\nNo alerts",
  ],
  [
    "its alerts",
    {
      alerts: [
        { trigger: "hot", severity: "critical", state: "firing", evidence: "cpu_temp = 95", sinceMs: NOW - HOUR_MS },
      ],
    },
    "Alerts:\n  critical hot, firing for 1h: cpu_temp = 95",
  ],
  ["names are escaped", { jobs: [{ ...JOB, name: "\u001b[2J" }] }, "Job 48213 (\\x1b[2J) by eva"],
])("%s", (_what, changes, text) => {
  expect(explained(changes)).toContain(text);
});
