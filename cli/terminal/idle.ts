/** Output of `grate jobs --idle`. */
import type { IdleResponse, OccupyingJob } from "../../core/control-port/idle-response.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { formatIdleExplanation, type IdleFinding } from "../../core/model/jobs/idle.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { formatAge, type OutputOptions, withTimes } from "./output.js";
import { printable, printableJson } from "./printable.js";
import { formatTable, type TableColumn } from "./table.js";

/** Adds the English description strings to a finding. */
export function withEnglishText<F extends IdleFinding>({ reason, words, evidence, ...finding }: F) {
  return { ...finding, ...formatIdleExplanation({ reason, words, evidence }) };
}

type Finding = ReturnType<typeof withEnglishText<IdleFinding>>;

/** A group of findings shown on one line. */
type Group = readonly [Finding, ...Finding[]];

/**
 * Formats the hosts that are allocated to jobs but mostly idle. Hosts with the same jobs and cause share a line.
 * @param nowMs current time in epoch ms, for computing ages
 */
export function formatIdle({ idle, jobs, isWatched }: IdleResponse, nowMs: number, options: OutputOptions): string[] {
  const findings = idle.map(withEnglishText);
  if (options.json) return [printableJson(withTimes({ idle: findings, jobs }))];
  if (idle.length === 0) {
    if (!options.header) return [];
    return [
      isWatched
        ? "no allocated host is idle"
        : "idle hosts are not being monitored: the configuration needs trigger-packs: [cluster] and a source of type scheduler",
    ];
  }
  const byId = new Map(jobs.map((job) => [job.id, job]));
  const groups = groupBy(findings, ({ cluster, jobs: jobIds, summary }) => JSON.stringify([cluster, jobIds, summary]));
  const getSinceMs = (group: Group) => Math.min(...group.map((finding) => finding.sinceMs));
  const columns: TableColumn<Group>[] = [
    { title: "JOB", fit: "wrap", of: ([first]) => first.jobs.join(", ") },
    { title: "USER", fit: "wrap", of: ([first]) => formatUsers(first, byId) },
    { title: "HOSTS", fit: "wrap", of: (group) => foldHosts(group.map(({ host }) => printable(host))) },
    { title: "SINCE", align: "right", of: (group) => formatAge(nowMs, getSinceMs(group)) },
    { title: "CAUSE", fit: "wrap", of: ([{ summary }]) => summary },
  ];
  return formatTable(columns, [...groups.values()], options);
}

function formatUsers({ jobs }: Finding, byId: ReadonlyMap<string, OccupyingJob>): string {
  return [...new Set(jobs.flatMap((id) => byId.get(id)?.user ?? []))].join(", ");
}
