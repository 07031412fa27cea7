import { expect, test } from "vitest";
import { type Diagnosis, findGrateProblems, formatDoctor } from "../../../../cli/commands/inspect/doctor-output.js";
import type { CollectorReport } from "../../../../cli/terminal/collector-report.js";
import type { Disagreement } from "../../../../core/model/jobs/disagreements.js";
import { makeStatus } from "../../../support/make-status.js";

const OPTIONS = { json: false, header: true, color: false, width: 200 };
const SOURCE = { type: "ganglia-xml", lastFrameMs: 0, frames: 0, failures: 0, malformed: 0, address: "" };
const REPORT: CollectorReport = { ...makeStatus({}), faults: [], notes: [] };
const SLURM = { source: "slurm", timeMs: 0, everyMs: 1, nodes: [], unmatched: [] };

const print = (more: Partial<Diagnosis>, options = OPTIONS) =>
  formatDoctor({ report: REPORT, schedulers: [], disagreements: [], forgery: undefined, ...more }, options);

test.each<[disagreement: Disagreement, expected: string]>([
  [
    { kind: "unknown-to-ganglia", source: "slurm", hosts: ["node03", "node17", "node18", "node19"] },
    "4 nodes of slurm match no host in Ganglia: node[03,17-19]",
  ],
  [
    { kind: "allocated-but-dead", source: "slurm", hosts: ["a\u001b[2J{count}"] },
    "slurm has jobs on a host that does not report to Ganglia: a\\x1b[2J{count}",
  ],
])("prints a finding with advice: %j", (disagreement, expected) => {
  const [what, advice, ...others] = print({ disagreements: [disagreement] });
  expect([what, advice?.startsWith("  "), others]).toEqual([expected, true, []]);
});

test("lists Grate's own problems", () => {
  const sources: CollectorReport["sources"] = [
    { ...SOURCE, name: "a", state: "ok", message: "", skewMs: -61_000 },
    { ...SOURCE, name: "b", state: "failing", message: "connection\nrefused", skewMs: 60_000 },
  ];
  const report = { ...REPORT, sources, faults: ["log: disk full"], notes: ["receiver ops: no answer"] };
  expect(findGrateProblems(report).map(({ what }) => what)).toEqual([
    "log: disk full",
    "receiver ops: no answer",
    "the clock of a is 1m 1s behind",
    "b is failing: connection\\x0arefused",
  ]);
});

test("reports that everything is working", () => {
  expect(print({ schedulers: [SLURM] })).toEqual(["Grate is working, and Ganglia agrees with slurm (0 nodes)."]);
  expect(print({})).toEqual([
    "Grate is working. No scheduler is configured, so there is nothing to compare Ganglia with.",
  ]);
});

test("warns that users on a node could forge metrics, even when everything is working", () => {
  expect(print({ forgery: { sources: [], exporters: [], unnamed: [], triggers: ["hot"] } })).toHaveLength(1);
  const [well, , what, advice] = print({
    forgery: { sources: ["live"], exporters: [], unnamed: [], triggers: ["hot", "full"] },
  });
  expect(well).toMatch(/^Grate is working/);
  expect(what).toContain("to live, causing hot, full to run commands");
  expect(advice).toContain("require-privileged-port: true");
});

test("prints JSON", () => {
  const disagreements: Disagreement[] = [{ kind: "down-but-up", source: "slurm", hosts: ["n1"] }];
  const parse = (lines: string[]) => JSON.parse(lines.join("\n"));
  expect(parse(print({}, { ...OPTIONS, json: true }))).toEqual({
    agrees: true,
    disagreements: [],
    grate: [],
    risks: [],
  });
  expect(parse(print({ disagreements }, { ...OPTIONS, json: true }))).toMatchObject({
    agrees: false,
    disagreements: [{ kind: "down-but-up", source: "slurm", hosts: ["n1"], what: expect.stringContaining("n1") }],
  });
});

test("does not report that Grate is working if one of its units has a problem", () => {
  expect(print({ unitProblems: [{ what: "grate-viewer is down", advice: "" }] })).toEqual(["grate-viewer is down"]);
});
