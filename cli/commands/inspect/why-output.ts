/** Output of `grate why`. */
import { formatLocalTime } from "../../../core/chart/time-zone.js";
import { formatValue, SPACE } from "../../../core/chart/units.js";
import { formatJob, summarizeDifference } from "../../../core/difference/summary.js";
import type { Change, DifferenceResponse, JobRanking, JobShare } from "../../../core/model/history/difference.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { type OutputOptions, pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import { wrap } from "../../terminal/width.js";

/** Maximum length of a host list. Longer lists are replaced by a host count; --json includes all hosts. */
const HOSTS_LENGTH_MAX = 40;

function formatHostList(names: readonly string[]): string {
  const compressedHosts = foldHosts(names.map(printable));
  return names.length === 1 || compressedHosts.length <= HOSTS_LENGTH_MAX
    ? compressedHosts
    : pluralize(names.length, "host");
}

/** Formats a comparison of two time ranges: a summary, the changed metrics, the top jobs, and what did not change. */
export function formatWhy(response: DifferenceResponse, nowMs: number, zone: string, options: OutputOptions): string[] {
  const formatClock = (timeMs: number) => formatLocalTime(timeMs, nowMs, zone);
  const summary = summarizeDifference(response, { count: String, time: formatClock, hosts: formatHostList }).join(" ");
  if (options.json) return [printableJson({ summary, ...response })];
  const { cluster, baseline, changes, asUsual, jobs, omitted } = response;
  const wrapLine = (line: string) => wrap(printable(line), options.width);
  const formatList = (title: string, names: readonly string[]) =>
    names.length ? wrapLine(`${title}: ${names.join(", ")}`) : [];
  const formatRange = ({ fromMs, toMs }: typeof baseline) => `${formatClock(fromMs)} to ${formatClock(toMs)}`;
  const createColumns = (title: string): TableColumn<Change>[] => [
    { title, of: ({ metric, also }) => [metric, ...also].join(", "), fit: "wrap" },
    { title: "WHERE", of: formatScope, fit: "wrap" },
    { title: "VALUE", of: ({ during, units }) => formatValue(during, units), align: "right" },
    { title: "BEFORE", of: ({ before, units }) => formatValue(before, units), align: "right" },
    { title: "FROM", of: ({ sinceMs, intervalMs }) => (intervalMs === undefined ? "-" : formatClock(sinceMs)) },
    { title: "TO", of: ({ untilMs }) => formatClock(untilMs) },
  ];
  const unmeasured = [
    ...response.unmeasured.map(({ metric, hosts }) => (hosts.length ? `${metric} (${formatHostList(hosts)})` : metric)),
    ...(response.hosts > 0 && response.servers === 0 ? ['servers (see "infra")'] : []),
    ...(response.hosts > 0 && jobs === null ? ["jobs"] : []),
  ];
  const sections = [
    wrapLine(`${cluster}, ${formatRange(response)}, compared with ${formatRange(baseline)}`),
    wrapLine(summary),
    changes.length > 0 ? formatTable(createColumns("DIFFERENT"), changes, options) : [],
    asUsual.length > 0 ? formatTable(createColumns("SAME AS PREVIOUS DAYS"), asUsual, options) : [],
    changes.length > 0 && jobs?.[0]?.top.length ? formatJobs(jobs[0], options) : [],
    [
      ...formatList("Slightly different", response.slight),
      ...formatList("Not different", response.unchanged),
      ...formatList("Not measured", unmeasured),
      ...formatList("Not shown", omitted.changes > 0 ? [pluralize(omitted.changes, "smaller change")] : []),
      ...formatList("Not compared", omitted.metrics > 0 ? [pluralize(omitted.metrics, "more metric")] : []),
    ],
  ];
  const lines = sections.flatMap((section) => (section.length > 0 ? ["", ...section] : [])).slice(1);
  return lines.map((line) => line.replaceAll(SPACE, " "));
}

function formatScope({ of, hosts }: Change): string {
  return of === "cluster" ? `cluster average (${pluralize(hosts.length, "host")} changed)` : formatHostList(hosts);
}

function formatJobs({ resource, units, top, rest }: JobRanking, options: OutputOptions): string[] {
  const formatJobNames = ({ jobs }: JobShare) =>
    `${jobs.length > 1 ? "shared: " : ""}${jobs.map(formatJob).join(", ") || "no job"}`;
  const columns: TableColumn<JobShare>[] = [
    {
      title: "TOP USAGE",
      of: (share) => ({ text: formatJobNames(share), tone: share.isDifferent ? "bad" : "plain" }),
      fit: "wrap",
    },
    { title: "HOSTS", of: ({ hosts }) => formatHostList(hosts), fit: "wrap" },
    { title: resource.toUpperCase(), of: ({ during }) => formatValue(during, units), align: "right" },
    { title: "BEFORE", of: ({ before }) => formatValue(before, units), align: "right" },
  ];
  const others = rest.jobs > 0 ? [`${pluralize(rest.jobs, "other job")}: ${formatValue(rest.during, units)}`] : [];
  return [...formatTable(columns, top, options), ...others];
}
