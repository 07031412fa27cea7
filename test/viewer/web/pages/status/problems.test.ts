import { expect, test } from "vitest";
import type { StatusResponse } from "../../../../../viewer/api/responses.js";
import { describeDisagreement, findProblems } from "../../../../../viewer/web/pages/status/problems.js";

const SOURCE: StatusResponse["sources"][number] = {
  name: "khab",
  type: "ganglia-xml",
  state: "ok",
  message: "",
  lastFrameMs: 1_000,
  frames: 1,
  failures: 0,
  malformed: 0,
  skewMs: 0,
  address: "10.0.0.1:8649",
};
const LINK = { connected: true, address: "127.0.0.1:8662", sinceMs: 0, lastAnswerMs: 0, error: "" };
const COLLECTOR = { ...LINK, version: "1.0.0", instance: "i", frame: 1, uptimeMs: 1, faultCount: 0, noteCount: 0 };
const HEALTHY: StatusResponse = {
  collector: COLLECTOR,
  viewer: { version: "1.0.0", uptimeMs: 1, listeners: 1, answers: 1, failures: 0, malformed: 0 },
  sources: [SOURCE],
  clusters: [],
  summaries: [],
  stores: [{ name: "sqlite", isFailing: false, behindMs: 600_000 }],
  receivers: [{ name: "ops", isFailing: false, queued: 2 }],
  undelivered: [],
  triggers: 9,
  receiverCount: 1,
};

test("reports no problems when everything is healthy", () => {
  expect(findProblems(HEALTHY)).toEqual([]);
});

const withFailingSource = (message: string) => ({ sources: [{ ...SOURCE, state: "failing" as const, message }] });

test.each<[string, Partial<StatusResponse>, string, string]>([
  [
    "a refused connection",
    withFailingSource("10.0.0.1:8649: connection refused (nothing is listening on that port)"),
    "khab: 10.0.0.1",
    "gmond or gmetad running",
  ],
  ["no answer", withFailingSource("10.0.0.1:8649: no response within 5 s"), "khab: 10.0.0.1", "firewall"],
  ["an unknown name", withFailingSource("there is no such host name"), "khab: there is", "spelled correctly"],
  ["anything else", withFailingSource("the document ends too early"), "khab: the document", "retry automatically"],
  ["a clock", { sources: [{ ...SOURCE, skewMs: -7_200_000 }] }, "behind", "NTP"],
  ["no sources", { sources: [] }, "no sources", ""],
  [
    "a store that is behind",
    { stores: [{ name: "remote", isFailing: false, behindMs: 7_200_000 }] },
    "remote is missing the last",
    "written later",
  ],
  ["a failing store", { stores: [{ name: "rrd", isFailing: true, behindMs: 0 }] }, "rrd has a problem", "disk full"],
  ["no receivers", { receiverCount: 0 }, "Nobody is notified", "Add one"],
  [
    "two versions",
    { viewer: { ...HEALTHY.viewer, version: "1.1.0" } },
    "version 1.1.0, but the collector is version 1.0.0",
    "Restart",
  ],
])("reports %s and suggests a fix", (_label, changes, what, advice) => {
  const problems = findProblems({ ...HEALTHY, ...changes });
  expect(problems).toHaveLength(1);
  expect(problems[0]?.summary).toContain(what);
  expect(problems[0]?.advice).toContain(advice);
});

test("quotes the receiver's name in a copyable command", () => {
  const receivers = [{ name: "chat; reboot", isFailing: true, queued: 3 }];
  expect(findProblems({ ...HEALTHY, receivers })).toMatchObject([{ command: "grate notify-test 'chat; reboot'" }]);
});

test("shows only the number of collector messages, and lists serious problems first", () => {
  const collector = { ...COLLECTOR, faultCount: 1, noteCount: 2 };
  const [first, second] = findProblems({ ...HEALTHY, collector, receiverCount: 0 });
  expect(first).toMatchObject({
    summary: "The collector has 3 messages for you",
    command: "grate status",
    isSevere: true,
  });
  expect(second).toMatchObject({ isSevere: false });
});

test("reports no other problems when the collector is unreachable", () => {
  const collector = { ...COLLECTOR, connected: false, error: "connection refused" };
  const problems = findProblems({ ...HEALTHY, collector, sources: [] });
  expect(problems.map(({ summary: what }) => what)).toEqual(["The collector is not responding: connection refused"]);
});

test("lists the hosts on which a scheduler and Ganglia disagree", () => {
  const hosts = ["cn3", "cn1", "cn2"];
  expect(describeDisagreement({ kind: "allocated-but-dead", source: "slurm", hosts })).toMatchObject({
    summary: "slurm has jobs on 3 hosts that do not report to Ganglia: cn[1-3]",
    isSevere: true,
  });
  expect(describeDisagreement({ kind: "unknown-to-ganglia", source: "slurm", hosts: ["x"] })).toMatchObject({
    summary: "1 node of slurm matches no host in Ganglia: x",
    isSevere: false,
  });
});
