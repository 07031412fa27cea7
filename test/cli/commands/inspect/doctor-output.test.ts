import { expect, test } from "vitest";
import { type Examination, formatDoctor, ownFindings } from "../../../../cli/commands/inspect/doctor-output.js";
import type { CollectorReport } from "../../../../cli/terminal/collector-report.js";
import type { Disagreement } from "../../../../core/model/jobs/disagreements.js";
import { makeStatus } from "../../../support/make-status.js";

const OPTIONS = { json: false, header: true, color: false, width: 200 };
const SOURCE = { type: "ganglia-xml", lastFrameMs: 0, frames: 0, failures: 0, malformed: 0, address: "" };
const REPORT: CollectorReport = { ...makeStatus({}), faults: [], notes: [] };
const SLURM = { source: "slurm", timeMs: 0, everyMs: 1, nodes: [], unmatched: [] };

const print = (more: Partial<Examination>, options = OPTIONS) =>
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
])("a sentence with advice: %j", (disagreement, expected) => {
  const [what, advice, ...others] = print({ disagreements: [disagreement] });
  expect([what, advice?.startsWith("  "), others]).toEqual([expected, true, []]);
});

test("problems of Grate itself", () => {
  const sources: CollectorReport["sources"] = [
    { ...SOURCE, name: "a", state: "ok", message: "", skewMs: -61_000 },
    { ...SOURCE, name: "b", state: "failing", message: "connection\nrefused", skewMs: 60_000 },
  ];
  const report = { ...REPORT, sources, faults: ["log: disk full"], notes: ["receiver ops: no answer"] };
  expect(ownFindings(report).map(({ what }) => what)).toEqual([
    "log: disk full",
    "receiver ops: no answer",
    "the clock of a is 1m 1s behind",
    "b is failing: connection\\x0arefused",
  ]);
});

test("all is well", () => {
  expect(print({ schedulers: [SLURM] })).toEqual(["Grate works, and Ganglia agrees with slurm (0 nodes)."]);
  expect(print({})).toEqual(["Grate works. No scheduler is configured, so there is nothing to compare Ganglia with."]);
});

test("what users of nodes could do, though all is well", () => {
  expect(print({ forgery: { sources: [], triggers: ["hot"] } })).toHaveLength(1);
  const [well, , what, advice] = print({ forgery: { sources: ["live"], triggers: ["hot", "full"] } });
  expect(well).toMatch(/^Grate works/);
  expect(what).toContain("to live, and so make hot, full run commands");
  expect(advice).toContain("require-privileged-port: true");
});

test("as JSON", () => {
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
