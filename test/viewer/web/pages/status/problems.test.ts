import { expect, test } from "vitest";
import type { StatusAnswer } from "../../../../../viewer/api/responses.js";
import { disagreementProblem, problemsOf } from "../../../../../viewer/web/pages/status/problems.js";

const SOURCE: StatusAnswer["sources"][number] = {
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
const WELL: StatusAnswer = {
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

test("reports nothing if all is well", () => {
  expect(problemsOf(WELL)).toEqual([]);
});

const failing = (message: string) => ({ sources: [{ ...SOURCE, state: "failing" as const, message }] });

test.each<[string, Partial<StatusAnswer>, string, string]>([
  [
    "a refused connection",
    failing("10.0.0.1:8649: connection refused, nothing listens there"),
    "khab: 10.0.0.1",
    "gmond or gmetad running",
  ],
  ["no answer", failing("10.0.0.1:8649: no answer within 5 s"), "khab: 10.0.0.1", "firewall"],
  ["an unknown name", failing("there is no such host name"), "khab: there is", "spelled right"],
  ["anything else", failing("the document ends too early"), "khab: the document", "retried"],
  ["a clock", { sources: [{ ...SOURCE, skewMs: -7_200_000 }] }, "behind", "NTP"],
  ["no sources", { sources: [] }, "no sources", ""],
  [
    "a store that is behind",
    { stores: [{ name: "remote", isFailing: false, behindMs: 7_200_000 }] },
    "remote lacks the last",
    "written later",
  ],
  ["a store that fails", { stores: [{ name: "rrd", isFailing: true, behindMs: 0 }] }, "rrd has a problem", "disk full"],
  ["no receivers", { receiverCount: 0 }, "Nobody is notified", "Add one"],
  ["two versions", { viewer: { ...WELL.viewer, version: "1.1.0" } }, "version 1.1.0, the collector 1.0.0", "Restart"],
])("%s is reported, with advice", (_what, changes, what, advice) => {
  const problems = problemsOf({ ...WELL, ...changes });
  expect(problems).toHaveLength(1);
  expect(problems[0]?.what).toContain(what);
  expect(problems[0]?.advice).toContain(advice);
});

test("a command to copy quotes the receiver's name", () => {
  const receivers = [{ name: "chat; reboot", isFailing: true, queued: 3 }];
  expect(problemsOf({ ...WELL, receivers })).toMatchObject([{ command: "grate notify-test 'chat; reboot'" }]);
});

test("messages of the collector are only counted, and serious problems come first", () => {
  const collector = { ...COLLECTOR, faultCount: 1, noteCount: 2 };
  const [first, second] = problemsOf({ ...WELL, collector, receiverCount: 0 });
  expect(first).toMatchObject({ what: "The collector has 3 messages for you", command: "grate status", isGrave: true });
  expect(second).toMatchObject({ isGrave: false });
});

test("without a collector nothing else is known", () => {
  const collector = { ...COLLECTOR, connected: false, error: "connection refused" };
  const problems = problemsOf({ ...WELL, collector, sources: [] });
  expect(problems.map(({ what }) => what)).toEqual(["The collector does not answer: connection refused"]);
});

test("disagreements between a scheduler and Ganglia list the hosts", () => {
  const hosts = ["cn3", "cn1", "cn2"];
  expect(disagreementProblem({ kind: "allocated-but-dead", source: "slurm", hosts })).toMatchObject({
    what: "slurm has jobs on 3 hosts that do not report to Ganglia: cn[1-3]",
    isGrave: true,
  });
  expect(disagreementProblem({ kind: "unknown-to-ganglia", source: "slurm", hosts: ["x"] })).toMatchObject({
    what: "1 node of slurm matches no host in Ganglia: x",
    isGrave: false,
  });
});
