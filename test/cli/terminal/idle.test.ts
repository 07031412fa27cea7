/** Tests the output of `grate jobs --idle` and `grate explain`. */

import { expect, test } from "vitest";
import { formatExplanation } from "../../../cli/commands/inspect/explain-output.js";
import { formatIdle } from "../../../cli/terminal/idle.js";
import type { HostExplanation, IdleResponse } from "../../../core/control-port/idle-response.js";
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
const createFinding = (
  host: string,
  overrides: Partial<IdleResponse["idle"][number]> = {},
): IdleResponse["idle"][number] => ({
  cluster: "khab",
  host,
  jobs: ["48213"],
  sinceMs: NOW - 2 * HOUR_MS,
  reason: "not-started",
  words: {},
  evidence: [{ measure: "cpu-unknown", words: {} }],
  ...overrides,
});

const formatFindings = (findings: IdleResponse["idle"], overrides: Partial<IdleResponse> = {}) =>
  formatIdle({ idle: findings, jobs: [JOB], isWatched: true, ...overrides }, NOW, OPTIONS);

test("prints one line for each job and cause", () => {
  expect(
    formatFindings([
      createFinding("cn02"),
      createFinding("cn03"),
      createFinding("cn09", { jobs: ["1\u001b"], reason: "not-measured" }),
    ]),
  ).toEqual([
    "JOB    USER  HOSTS      SINCE  CAUSE",
    "48213  eva   cn[02-03]     2h  has been idle since the job started",
    "1\\x1b        cn09          2h  is not being measured",
  ]);
});

test.each([
  [true, "no allocated host is idle"],
  [
    false,
    "idle hosts are not being monitored: the configuration needs trigger-packs: [cluster] and a source of type scheduler",
  ],
])("reports that nothing is idle (watched: %s)", (isWatched, line) => {
  expect(formatFindings([], { isWatched })).toEqual([line]);
});

test("prints JSON with timestamps", () => {
  const [text = ""] = formatIdle({ idle: [createFinding("cn02")], jobs: [], isWatched: true }, NOW, {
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
      summary: "has been idle since the job started",
      evidence: ["CPU: not measured"],
      advice: expect.stringMatching(/^If this is an unused session/),
    },
  ]);
});

const createExplanation = (overrides: Partial<HostExplanation>): HostExplanation => ({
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
  ...overrides,
});
const explain = (overrides: Partial<HostExplanation>) =>
  formatExplanation([createExplanation(overrides)], NOW, OPTIONS).join("\n");

test("describes a well-utilized host", () => {
  expect(explain({})).toBe(`cn02 (khab): up
Scheduler: available; 32 of 32 cores allocated
Job 48213 (relax.py) by eva, on 8 hosts, for 5h

In the last 30 minutes:
  GPU: 95 % busy

No alerts`);
});

test.each<[string, Partial<HostExplanation>, string]>([
  [
    "an idle host",
    { finding: createFinding("cn02") },
    "Idle for 2h: has been idle since the job started.\n  CPU: not measured\nIf this is",
  ],
  ["a dead host", { silentS: 3_600, isRunning: false }, "cn02 (khab): down, silent for 1h\n"],
  [
    "a host without a gmond",
    { silentS: 3_600 },
    "cn02 (khab): up, but not measuring: it responds, but has sent no data for 1h\n",
  ],
  [
    "a host whose source is silent",
    { unanswered: { answeredMs: NOW - 250_000, silentSources: ["gmond1"] } },
    "cn02 (khab): unknown: no response from gmond1 for 4m",
  ],
  [
    "a host whose disk is filling up",
    { diskFullS: 7_200 },
    "95 % busy\n\nAt this rate the fullest disk will be full in 80 to 180 min\n\nNo alerts",
  ],
  ["a host unknown to the scheduler", { node: null, jobs: [] }, "Unknown to the scheduler\n"],
  [
    "a drained host",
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
    "Scheduler: drained for 1h: fan (op1); no jobs allocated\n",
  ],
  [
    "a host with notes",
    { notes: [{ text: "vendor case 4711", by: "op1", atMs: NOW - HOUR_MS }] },
    "95 % busy\n\nNote: vendor case 4711 (op1, 1h ago)\n\nNo alerts",
  ],
  [
    "a host with alerts",
    {
      alerts: [
        { trigger: "hot", severity: "critical", state: "firing", evidence: "cpu_temp = 95", sinceMs: NOW - HOUR_MS },
      ],
    },
    "Alerts:\n  critical hot, firing for 1h: cpu_temp = 95",
  ],
  ["names that need escaping", { jobs: [{ ...JOB, name: "\u001b[2J" }] }, "Job 48213 (\\x1b[2J) by eva"],
])("prints the explanation for %s", (_what, overrides, text) => {
  expect(explain(overrides)).toContain(text);
});
