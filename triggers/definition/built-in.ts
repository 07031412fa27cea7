/** The built-in triggers, written as in the configuration. */

import { ALLOCATED_BUT_IDLE, LITTLE_USED, LITTLE_USED_PERCENT } from "../../core/jobs/conditions.js";
import { DISK_FULL, DISK_USED } from "../../core/model/alerts/disk-full.js";
import { SERIES_DISCARDED } from "../../core/model/hosts/cluster-index.js";
import { ESTIMATED_ABOVE_PERCENT } from "../disk/until-full.js";

/** As in the configuration; the same schema checks it at startup. */
export interface BuiltInTrigger {
  readonly name: string;
  readonly [field: string]: unknown;
}

/** The share of a cluster's hosts that are silent, not counting planned absences and hosts that place-silent reports. */
const SHARE_DOWN = "1 - avg by (cluster) (up unless planned_absence == 1 unless silent_together == 1)";

/** On without any configuration. */
export const ALWAYS_ON: readonly BuiltInTrigger[] = [
  {
    name: "host-down",
    when: "up == 0",
    for: "15m",
    severity: "warning",
    "small-clusters": { for: "5m", severity: "critical" },
    description:
      "The host sends no data. Does it answer to ping, and what does its console show? If it is running, check its gmond",
  },
  {
    // The collector has asked them: collector/ingest/silent-hosts.ts.
    name: "not-measuring",
    when: "up == 1 and host_silence_seconds > 0",
    for: "15m",
    severity: "warning",
    // A bad update may affect many hosts, whose temperatures are then unknown.
    send: "at-once",
    description:
      "The host is running, but sends no data: has its gmond or grate-sensor stopped, or has the memory run out?",
  },
  {
    // Hosts of one place that fell silent within a minute, 45 s ago: engine/silent-together.ts.
    name: "place-silent",
    when: "silent_together == 1",
    recover: "up == 1",
    severity: "critical",
    // One power cut may hit racks of several clusters.
    "group-by": [],
    description: "They fell silent at the same time: check what they share, such as power, a switch or cooling",
  },
  {
    // In smaller clusters, host-down has already reported it.
    name: "many-hosts-down",
    when: `up == 0 unless planned_absence == 1 unless silent_together == 1 unless on (cluster) (${SHARE_DOWN} <= 0.03 or count by (cluster) (up) <= 64)`,
    for: "10m",
    recover: `up == 1 or up == 0 and on (cluster) ${SHARE_DOWN} < 0.02`,
    severity: "critical",
    description: "More than 3 % of the hosts of this cluster are silent",
  },
  {
    name: "cluster-down",
    // Also if all hosts are running: without data, the whole cluster is unmonitored.
    when: "(up == 0 or host_silence_seconds > 0) unless planned_absence == 1 unless on (cluster) (up == 1 unless host_silence_seconds > 0 unless planned_absence == 1)",
    for: "3m",
    severity: "critical",
    description: "None of its hosts is reporting: check its network, and the gmond that Grate polls",
  },
  {
    name: "source-failing",
    when: "source_up == 0",
    for: "5m",
    severity: "critical",
    description: "Until it answers, the hosts that it reports are not monitored",
  },
  {
    name: "series-discarded",
    when: `increase(${SERIES_DISCARDED}[10m]) > 0`,
    severity: "warning",
    description: "Some series are missing in charts and triggers: grate status shows which, and why",
  },
  { name: "collector-log", when: "frame_log_failing > 0", severity: "critical" },
  { name: "collector-memory", when: "frames_lost > 0", severity: "critical" },
  { name: "collector-journal", when: "alert_journal_failing > 0", severity: "critical" },
  // An archive may be unavailable for a moment; nothing is lost in the meantime.
  { name: "collector-archive", when: "archive_failing > 0", for: "1m", severity: "warning" },
  {
    name: "gmetad-silent",
    when: "gmetad_silent > 0",
    severity: "warning",
    // Values that it does not write now will always be missing in ganglia-web.
    send: "at-once",
    description:
      "gmetad has stopped updating its RRD files, so ganglia-web shows old data. Is gmetad running, and is its disk full?",
  },
  // Silences and acknowledgements may be among what is missing, which cannot wait for the weekly report.
  { name: "collector-history", when: "history_damaged > 0", severity: "warning", send: "at-once" },
  { name: "upgrade-failed", when: "upgrade_failed > 0", severity: "warning", send: "at-once" },
];

/** On if there are `pools`. */
export const OF_POOLS: readonly BuiltInTrigger[] = [
  {
    name: "pool-failing",
    when: "pool_failing > 0",
    for: "5m",
    severity: "warning",
    send: "at-once",
    description: "Its DNS name cannot be updated and may point to hosts that are down: grate status shows why",
  },
];

/** On for the hosts named in `infra`. */
export const OF_INFRA: readonly BuiltInTrigger[] = [
  // Too many depend on these hosts to wait and see whether one hangs, or only its gmond has stopped.
  { name: "infra-down", when: "up == 0 or host_silence_seconds > 0", for: "3m", severity: "critical" },
  {
    name: "infra-disk-filling",
    when: `${DISK_USED} > ${ESTIMATED_ABOVE_PERCENT} and ${DISK_FULL} < 4 * 3600`,
    for: "15m",
    // The estimate is missing once the disk is full, or while the trends disagree.
    recover: `${DISK_USED} < 95 unless ${DISK_FULL} < 8 * 3600`,
    severity: "critical",
  },
  {
    // Needs no estimate: a jump or a nightly backup may fill a disk as well.
    name: "infra-disk-full",
    when: "part_max_used > 95 or inodes_max_used > 95",
    for: "5m",
    recover: "part_max_used < 92 unless inodes_max_used >= 92",
    severity: "critical",
  },
];

const TOO_HOT =
  "At this temperature it slows down, and may switch itself off: check its fans, and whether its neighbours are hot too";

const CPU_TOO_HOT: BuiltInTrigger = {
  name: "cpu-too-hot",
  when: "cpu_temp > $limit",
  for: "5m",
  recover: "cpu_temp < $limit - 5",
  limits: { default: 90 },
  severity: "critical",
  description: TOO_HOT,
  // A drained host can overheat too.
  "despite-absence": true,
};

const ON_HOST = "on (cluster, host)";

/**
 * Hosts whose value is below `bound` among similar ones, which send the same text for the metric `kind`. Hosts that do not send
 * it cannot be compared.
 */
const belowAlike = (value: string, kind: string, bound: (alike: string) => string) => {
  // With `value` on the left, the labels of all hosts would be created again for each frame.
  const alike = `${kind} * ${ON_HOST} group_left () ${value}`;
  return [
    value,
    `${ON_HOST} (${alike} >= on (cluster, value) group_left () ${bound(alike)})`,
    `${ON_HOST} (up unless ${ON_HOST} ${kind})`,
  ].join(" unless ");
};

/** On if `trigger-packs` names the pack, or `triggers` the individual trigger. */
export const PACKS = {
  cluster: [
    CPU_TOO_HOT,
    {
      // GPUs for data centers are designed for up to 85 degrees, and slow down a few degrees above that.
      name: "gpu-too-hot",
      when: "DCGM_FI_DEV_GPU_TEMP > $limit or gpu_temp > $limit",
      for: "5m",
      recover: "DCGM_FI_DEV_GPU_TEMP < $limit - 5 or gpu_temp < $limit - 5",
      limits: { default: 85 },
      severity: "critical",
      description: TOO_HOT,
      "despite-absence": true,
    },
    {
      // A parallel job is as slow as its slowest host. Vector instructions alone lower the clock by up to a third.
      name: "cpu-slow",
      when: belowAlike(
        `(cpu_clock and ${ON_HOST} cpu_idle < 10)`,
        "cpu_model",
        (alike) => `$limit / 100 * quantile by (cluster, value) (0.5, ${alike})`,
      ),
      for: "30m",
      limits: { default: 60 },
      severity: "critical",
      description: "Hosts with the same CPUs and as much load run much faster",
    },
    {
      name: "cpu-throttled",
      // A single slowdown is ignored: after an hour, the average has caught up.
      when: "cpu_throttled - avg_over_time(cpu_throttled[1h]) > 0.1",
      for: "2h",
      severity: "warning",
      description: "Its CPUs slow down again and again because they are too hot",
    },
    {
      // The median, not the maximum: somebody may have connected a laptop for an hour.
      name: "link-degraded",
      when: "net_speed < quantile_over_time(0.5, net_speed[1d])",
      for: "5m",
      // After a day, the slower speed looks normal.
      recover: "net_speed > min_over_time(net_speed[1d])",
      severity: "critical",
      description: "A network link of this host has failed or become slower",
    },
    {
      name: "link-slow",
      when: belowAlike("net_speed", "net_ports", (alike) => `quantile by (cluster, value) (0.1, ${alike})`),
      for: "1h",
      severity: "warning",
      description: "Nearly all hosts with the same network ports have faster links",
    },
    {
      // Booting, or a single restart of the switch, is not a fault.
      name: "link-unstable",
      when: "net_lost - min_over_time(net_lost[1d]) >= 3",
      severity: "critical",
      description: "A network link comes and goes, which ends parallel jobs",
    },
    {
      // A good link may have a few hundred.
      name: "link-errors",
      when: "avg_over_time(net_errors[1h]) * 3600 > $limit",
      for: "30m",
      limits: { default: 1000 },
      severity: "warning",
      description: "Much of what arrives on its network links is damaged: replace the cable before the link fails",
    },
    {
      name: "memory-corrupted",
      when: "ecc_uncorrected > 0",
      severity: "critical",
      description: "Data in memory was lost: drain this host",
    },
    {
      name: "memory-failing",
      when: "ecc_corrected - min_over_time(ecc_corrected[1d]) > $limit",
      limits: { default: 100 },
      severity: "warning",
      description: "All errors were corrected so far: replace the memory module before that changes",
    },
    {
      // Most of these processes exceed the limit of their job, which is up to its owner.
      name: "out-of-memory",
      when: "oom_kills > avg_over_time(oom_kills[10m])",
      severity: "info",
      "group-by": ["cluster", "job"],
    },
    {
      name: "gpu-faulty",
      when: "gpu_ok == 0 or DCGM_FI_DEV_ROW_REMAP_FAILURE > 0",
      for: "5m",
      severity: "critical",
      description: "Jobs on this GPU fail or calculate wrong results: drain the host",
    },
    {
      // After a week, it was probably removed on purpose.
      name: "gpu-missing",
      when: "gpu_num < max_over_time(gpu_num[7d])",
      for: "10m",
      severity: "critical",
      description: "The host had more GPUs before",
    },
    {
      name: "gpu-throttled",
      when: "gpu_throttled > 0",
      for: "10m",
      severity: "warning",
      description: "{{ value }} GPUs are slowed down by heat or lack of power, and so are jobs that use them",
    },
    {
      // Only grate-sensor asks the file systems. Otherwise: processes that wait for one count as load and use no CPU.
      name: "file-system-hangs",
      when:
        "fs_responding == 0 or count by (cluster) (load_one > 0.5 * cpu_num and cpu_idle + cpu_wio > 90)" +
        " > 1 + 0.05 * sum by (cluster) (up) unless on (cluster) count by (cluster) (fs_responding == 0)",
      for: "10m",
      severity: "critical",
      description:
        "{{ if $labels.host }}Processes that use it hang{{ else }}{{ value }} hosts have load, but use no CPU{{ end }}",
    },
    {
      name: "file-system-missing",
      when: "fs_mounted == 0",
      for: "10m",
      severity: "critical",
      description: "Jobs that start there fail",
    },
    {
      // Not `up`: a restart may be too short for it, because a day of history is read in steps of 12 minutes.
      name: "host-unstable",
      when: "changes(boottime[1d]) >= 3",
      recover: "changes(boottime[1d]) == 0",
      severity: "warning",
      description: "{{ value }} restarts within a day",
    },
    {
      // `cpu_num` excludes devices without CPUs, such as switches.
      name: "metrics-missing",
      when: "up == 1 unless host_silence_seconds > 0 and on (cluster, host) cpu_num unless on (cluster, host) load_one",
      for: "30m",
      severity: "warning",
      description: "the host is up, but sends no load_one",
      overdue: "missing",
    },
    {
      // With a scheduler, the next triggers are more precise.
      name: "idle-node",
      when: "cpu_idle > 95 and load_fifteen < 0.1 unless on (cluster) node_cores",
      for: "2h",
      recover: "load_five > 0.5",
      severity: "info",
    },
    {
      // A job may take half an hour to read its input.
      name: ALLOCATED_BUT_IDLE,
      when: LITTLE_USED,
      for: "1h",
      limits: { default: LITTLE_USED_PERCENT },
      severity: "warning",
      "group-by": ["cluster", "job"],
    },
    {
      name: "busy-without-job",
      when: "cpu_user > $limit and on (cluster, host) node_allocated == 0",
      for: "30m",
      limits: { default: 10 },
      severity: "info",
    },
    {
      name: "drained-and-forgotten",
      when: 'node_state{state="drained"} == 1',
      for: "7d",
      severity: "info",
      // The scheduler's controller may be restarted within a week.
      overdue: "paused",
      "despite-absence": true,
      description: "drained{{ if $labels.reason }}: {{ $labels.reason }}{{ end }}",
    },
    {
      // A scheduler that does not answer is no reason: source-failing says so.
      name: "queue-stalled",
      when: "jobs_startable > 0",
      for: "30m",
      severity: "warning",
      send: "at-once",
      description: "Jobs are waiting for resources and suitable hosts are idle, but no job has started",
    },
    { name: "thrashing", when: "cpu_wio > 30 and swap_free / swap_total < 0.1", for: "30m", severity: "warning" },
    {
      name: "node-disk-full",
      when: "part_max_used > $limit or inodes_max_used > $limit",
      for: "6h",
      recover: "part_max_used < $limit - 8 unless inodes_max_used >= $limit - 8",
      limits: { default: 98 },
      severity: "warning",
    },
    {
      name: "runaway-load",
      when: "load_fifteen > 3 * cpu_num",
      for: "1h",
      recover: "load_fifteen < 1.5 * cpu_num",
      severity: "info",
    },
  ],
  // For a single machine that somebody works on.
  machine: [
    {
      name: "load-too-high",
      when: "load_five > 2 * cpu_num",
      for: "10m",
      recover: "load_five < 1.5 * cpu_num",
      severity: "warning",
    },
    {
      // gmond does not send mem_available, and its mem_free excludes memory that can be reclaimed.
      name: "memory-almost-used-up",
      when: "100 * (1 - mem_available / mem_total) > 95",
      for: "5m",
      recover: "100 * (1 - mem_available / mem_total) < 90",
      severity: "warning",
    },
    {
      name: "swapping",
      when: "100 * (1 - swap_free / swap_total) > 80",
      for: "10m",
      recover: "100 * (1 - swap_free / swap_total) < 60",
      severity: "warning",
    },
    {
      name: "disk-almost-full",
      when: "part_max_used > 95 or inodes_max_used > 95",
      for: "10m",
      recover: "part_max_used < 93 unless inodes_max_used >= 93",
      severity: "warning",
    },
    CPU_TOO_HOT,
  ],
} satisfies Record<string, readonly BuiltInTrigger[]>;
