/** The output of `grate why`. */
import { clockText } from "../../../core/chart/time-zone.js";
import { formatValue, SPACE } from "../../../core/chart/units.js";
import { jobText, summaryOf } from "../../../core/difference/summary.js";
import type { Change, DifferenceAnswer, JobRanking, JobShare } from "../../../core/model/history/difference.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { count, type OutputOptions } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn, wrap } from "../../terminal/table.js";

/** A longer list of hosts is replaced by their number; --json has them all. */
const HOSTS_LENGTH_MAX = 40;

function hostsText(names: readonly string[]): string {
  const folded = foldHosts(names.map(printable));
  return names.length === 1 || folded.length <= HOSTS_LENGTH_MAX ? folded : count(names.length, "host");
}

export function formatWhy(answer: DifferenceAnswer, nowMs: number, zone: string, options: OutputOptions): string[] {
  const time = (timeMs: number) => clockText(timeMs, nowMs, zone);
  const summary = summaryOf(answer, { count: String, time, hosts: hostsText }).join(" ");
  if (options.json) return [printableJson({ summary, ...answer })];
  const { cluster, baseline, changes, asUsual, jobs, omitted } = answer;
  const text = (line: string) => wrap(printable(line), options.width);
  const list = (title: string, names: readonly string[]) => (names.length ? text(`${title}: ${names.join(", ")}`) : []);
  const span = ({ fromMs, toMs }: typeof baseline) => `${time(fromMs)} to ${time(toMs)}`;
  const columns = (title: string): TableColumn<Change>[] => [
    { title, of: ({ metric, also }) => [metric, ...also].join(", "), fit: "wrap" },
    { title: "WHERE", of: whereOf, fit: "wrap" },
    { title: "VALUE", of: ({ during, units }) => formatValue(during, units), align: "right" },
    { title: "BEFORE", of: ({ before, units }) => formatValue(before, units), align: "right" },
    { title: "FROM", of: ({ sinceMs, intervalMs }) => (intervalMs === undefined ? "-" : time(sinceMs)) },
    { title: "TO", of: ({ untilMs }) => time(untilMs) },
  ];
  const unmeasured = [
    ...answer.unmeasured.map(({ metric, hosts }) => (hosts.length ? `${metric} (${hostsText(hosts)})` : metric)),
    ...(answer.hosts > 0 && answer.servers === 0 ? ['servers (see "infra")'] : []),
    ...(answer.hosts > 0 && jobs === null ? ["jobs"] : []),
  ];
  const sections = [
    text(`${cluster}, ${span(answer)}, compared with ${span(baseline)}`),
    text(summary),
    changes.length > 0 ? formatTable(columns("DIFFERENT"), changes, options) : [],
    asUsual.length > 0 ? formatTable(columns("AS ON EARLIER DAYS"), asUsual, options) : [],
    changes.length > 0 && jobs?.[0]?.top.length ? formatJobs(jobs[0], options) : [],
    [
      ...list("Slightly different", answer.slight),
      ...list("Not different", answer.unchanged),
      ...list("Not measured", unmeasured),
      ...list("Not shown", omitted.changes > 0 ? [count(omitted.changes, "smaller change")] : []),
      ...list("Not compared", omitted.metrics > 0 ? [count(omitted.metrics, "more metric")] : []),
    ],
  ];
  const lines = sections.flatMap((section) => (section.length > 0 ? ["", ...section] : [])).slice(1);
  return lines.map((line) => line.replaceAll(SPACE, " "));
}

function whereOf({ of, hosts }: Change): string {
  return of === "cluster" ? `cluster average (${count(hosts.length, "host")} changed)` : hostsText(hosts);
}

function formatJobs({ resource, units, top, rest }: JobRanking, options: OutputOptions): string[] {
  const whose = ({ jobs }: JobShare) =>
    `${jobs.length > 1 ? "shared: " : ""}${jobs.map(jobText).join(", ") || "no job"}`;
  const columns: TableColumn<JobShare>[] = [
    {
      title: "USED MOST",
      of: (share) => ({ text: whose(share), tone: share.isDifferent ? "bad" : "plain" }),
      fit: "wrap",
    },
    { title: "HOSTS", of: ({ hosts }) => hostsText(hosts), fit: "wrap" },
    { title: resource.toUpperCase(), of: ({ during }) => formatValue(during, units), align: "right" },
    { title: "BEFORE", of: ({ before }) => formatValue(before, units), align: "right" },
  ];
  const others = rest.jobs > 0 ? [`${count(rest.jobs, "other job")}: ${formatValue(rest.during, units)}`] : [];
  return [...formatTable(columns, top, options), ...others];
}
