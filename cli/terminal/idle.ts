/** `grate jobs --idle`: hosts that jobs hardly use; one line for hosts with the same jobs and cause. */
import type { HoldingJob, IdleAnswer } from "../../core/control-port/idle-response.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { explainedIn, type IdleFinding } from "../../core/model/jobs/idle.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { formatAge, type OutputOptions, withTimes } from "./output.js";
import { printable, printableJson } from "./printable.js";
import { formatTable, type TableColumn } from "./table.js";

/** Adds the English texts to a finding. */
export function inEnglish<F extends IdleFinding>({ reason, words, evidence, ...finding }: F) {
  return { ...finding, ...explainedIn({ reason, words, evidence }) };
}

type Finding = ReturnType<typeof inEnglish<IdleFinding>>;

/** Findings that share a line. */
type Group = readonly [Finding, ...Finding[]];

/** @param nowMs for ages, epoch ms */
export function formatIdle({ idle, jobs, isWatched }: IdleAnswer, nowMs: number, options: OutputOptions): string[] {
  const findings = idle.map(inEnglish);
  if (options.json) return [printableJson(withTimes({ idle: findings, jobs }))];
  if (idle.length === 0) {
    if (!options.header) return [];
    return [
      isWatched
        ? "no allocated host is idle"
        : "idle hosts are not monitored: the configuration needs trigger-packs: [cluster], and a source of type scheduler",
    ];
  }
  const byId = new Map(jobs.map((job) => [job.id, job]));
  const groups = groupBy(findings, ({ cluster, jobs: held, summary }) => JSON.stringify([cluster, held, summary]));
  const sinceMs = (group: Group) => Math.min(...group.map((finding) => finding.sinceMs));
  const columns: TableColumn<Group>[] = [
    { title: "JOB", fit: "wrap", of: ([first]) => first.jobs.join(", ") },
    { title: "USER", fit: "cut", of: ([first]) => usersOf(first, byId) },
    { title: "HOSTS", fit: "wrap", of: (group) => foldHosts(group.map(({ host }) => printable(host))) },
    { title: "SINCE", align: "right", of: (group) => formatAge(nowMs, sinceMs(group)) },
    { title: "CAUSE", fit: "wrap", of: ([{ summary }]) => summary },
  ];
  return formatTable(columns, [...groups.values()], options);
}

function usersOf({ jobs }: Finding, byId: ReadonlyMap<string, HoldingJob>): string {
  return [...new Set(jobs.flatMap((id) => byId.get(id)?.user ?? []))].join(", ");
}
