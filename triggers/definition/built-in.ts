/** The built-in triggers, in the same format as the configuration. */

import { ALLOCATED_BUT_IDLE, UNDERUSED, UNDERUSED_PERCENT } from "../../core/jobs/conditions.js";
import { DISK_FULL, DISK_USED } from "../../core/model/alerts/disk-full.js";
import { SERIES_DISCARDED } from "../../core/model/hosts/cluster-index.js";
import { ESTIMATE_THRESHOLD_PERCENT } from "../disk/until-full.js";

/** A trigger in the configuration format. The same schema validates it at startup. */
export interface BuiltInTrigger {
  readonly name: string;
  readonly [field: string]: unknown;
}

/**
 * The fraction of a cluster's hosts that are silent, excluding planned absences and hosts already covered by the
 * place-silent trigger.
 */
const FRACTION_DOWN = "1 - avg by (cluster) (up unless planned_absence == 1 unless silent_together == 1)";
/** The same fraction without the unexpected hosts. Anyone could invent enough of those to hide an outage. */
const EXPECTED_FRACTION_DOWN =
  "1 - avg by (cluster) (up unless planned_absence == 1 unless silent_together == 1 unless host_unexpected == 1)";

/** Triggers that are enabled by default. */
export const DEFAULT_TRIGGERS: readonly BuiltInTrigger[] = [
  {
    name: "host-down",
    when: "up == 0",
    for: "15m",
    severity: "warning",
    "small-clusters": { for: "5m", severity: "critical" },
    description:
      "The host is not sending data. Does it respond to ping, and what does its console show? If it is running, check its gmond",
  },
  {
    // The collector has probed these hosts; see collector/ingest/silent-hosts.ts.
    name: "not-measuring",
    when: "up == 1 and host_silence_seconds > 0",
    for: "15m",
    severity: "warning",
    // Notify immediately: a bad software update can leave the temperatures of many hosts unmonitored.
    send: "at-once",
    description:
      "The host is running but is not sending data: has its gmond or grate-sensor stopped, or has it run out of memory?",
  },
  {
    // Matches the hosts of an outage; see engine/silent-together.ts.
    name: "place-silent",
    when: "silent_together == 1",
    recover: "up == 1 or silent_together == 0",
    severity: "critical",
    // A single power outage may affect racks in several clusters.
    "group-by": [],
    description: "Many hosts have stopped reporting: check what they share, such as power, a switch or cooling",
  },
  {
    // In smaller clusters, host-down already covers this case.
    name: "many-hosts-down",
    when: `up == 0 unless planned_absence == 1 unless silent_together == 1 unless on (cluster) (${FRACTION_DOWN} <= 0.03 unless ${EXPECTED_FRACTION_DOWN} > 0.03 or count by (cluster) (up unless host_unexpected == 1) <= 64)`,
    for: "10m",
    recover: `up == 1 or (up == 0 unless silent_together == 1) and on (cluster) (${FRACTION_DOWN} < 0.02 unless ${EXPECTED_FRACTION_DOWN} >= 0.02)`,
    severity: "critical",
    description: "More than 3 % of the hosts in this cluster are silent",
  },
  {
    name: "cluster-down",
    // This fires even if all hosts are running: without data, the whole cluster is unmonitored.
    when: "(up == 0 or host_silence_seconds > 0) unless planned_absence == 1 unless on (cluster) (up == 1 unless host_silence_seconds > 0 unless planned_absence == 1 unless host_unexpected == 1)",
    for: "3m",
    severity: "critical",
    description: "No host in this cluster is reporting: check the network and the gmond that Grate polls",
  },
  {
    // See engine/removals.ts. The limit is a percentage of the hosts that the scheduler manages.
    name: "many-hosts-drained",
    when: "hosts_drained >= 5 unless hosts_drained < on (cluster) group_left () $limit * count by (cluster) (node_cores) / 100",
    // The last few hosts may need repairs, and host-drained keeps track of them.
    recover: "node_cores unless hosts_drained >= 5",
    limits: { default: 5 },
    severity: "critical",
    description:
      "The scheduler has taken these hosts out of service within 15 minutes, so they accept no jobs: look for a common cause",
  },
  {
    name: "host-drained",
    when: "hosts_drained > 0",
    recover: "node_cores unless hosts_drained > 0",
    severity: "warning",
    description: "The scheduler has taken this host out of service, so it accepts no jobs",
  },
  {
    name: "source-failing",
    when: "source_up == 0",
    for: "5m",
    severity: "critical",
    description: "This source is not responding, so its hosts are not being monitored",
  },
  {
    // Its alerts go to all other receivers, regardless of the routes; see policy/routes.ts.
    name: "receiver-failing",
    when: "receiver_up == 0",
    for: "5m",
    severity: "critical",
    "group-by": ["receiver"],
    description: "Notifications are not reaching this receiver: grate alerts shows which ones",
  },
  {
    name: "series-discarded",
    when: `increase(${SERIES_DISCARDED}[10m]) > 0`,
    severity: "warning",
    description: "Some series are missing from charts and triggers: run grate status for details",
  },
  {
    name: "part-failing",
    when: "collector_part_up == 0",
    // An address or a file system may come up a few minutes after the boot.
    for: "5m",
    severity: "warning",
    send: "at-once",
    description: "The collector keeps running, but this part of it needs attention",
  },
  { name: "collector-log", when: "frame_log_failing > 0", severity: "critical" },
  { name: "collector-memory", when: "frames_lost > 0", severity: "critical" },
  { name: "collector-journal", when: "alert_journal_failing > 0", severity: "critical" },
  // An archive may be briefly unavailable without any data loss.
  { name: "collector-archive", when: "archive_failing > 0", for: "1m", severity: "warning" },
  {
    name: "gmetad-silent",
    when: "gmetad_silent > 0",
    severity: "warning",
    // Notify immediately: values that cannot be written now will be permanently missing from ganglia-web.
    send: "at-once",
    description:
      "gmetad has stopped updating its RRD files, so ganglia-web shows old data. Is gmetad running, and is its disk full?",
  },
  // The lost data may include silences and acknowledgements, so this cannot wait for the weekly report.
  { name: "collector-history", when: "history_damaged > 0", severity: "warning", send: "at-once" },
  { name: "upgrade-failed", when: "upgrade_failed > 0", severity: "warning", send: "at-once" },
];

/** Triggers that are enabled if `pools` are configured. */
export const POOL_TRIGGERS: readonly BuiltInTrigger[] = [
  {
    name: "pool-failing",
    when: "pool_failing > 0",
    for: "5m",
    severity: "warning",
    send: "at-once",
    description: "The DNS name cannot be updated and may point to hosts that are down: grate status shows why",
  },
];

/** Triggers that are enabled for the hosts named in `infra`. */
export const INFRA_TRIGGERS: readonly BuiltInTrigger[] = [
  // These hosts are critical, so alert without waiting to find out whether the host is hung or only gmond has stopped.
  { name: "infra-down", when: "up == 0 or host_silence_seconds > 0", for: "3m", severity: "critical" },
  {
    name: "infra-disk-filling",
    when: `${DISK_USED} > ${ESTIMATE_THRESHOLD_PERCENT} and ${DISK_FULL} < 4 * 3600`,
    for: "15m",
    // There is no estimate once the disk is full, or while the trends disagree.
    recover: `${DISK_USED} < 95 unless ${DISK_FULL} < 8 * 3600`,
    severity: "critical",
  },
  {
    // This trigger does not rely on the estimate, because a sudden jump or a nightly backup can also fill a disk.
    name: "infra-disk-full",
    when: "part_max_used > 95 or inodes_max_used > 95",
    for: "5m",
    recover: "part_max_used < 92 unless inodes_max_used >= 92",
    severity: "critical",
  },
];

const OVERHEATING_DESCRIPTION =
  "At this temperature the hardware throttles and may shut down: check the fans, and whether neighbouring hosts are also hot";

const CPU_TOO_HOT: BuiltInTrigger = {
  name: "cpu-too-hot",
  when: "cpu_temp > $limit",
  for: "5m",
  recover: "cpu_temp < $limit - 5",
  limits: { default: 90 },
  severity: "critical",
  description: OVERHEATING_DESCRIPTION,
  // A host that is meant to be powered down can overheat too.
  "despite-absence": true,
};

const ON_HOST = "on (cluster, host)";

/**
 * Builds a condition that matches hosts whose value is below a `bound` computed from their peers. Peers are hosts with
 * the same value for the string metric named by `kind`. Hosts that do not report that metric are excluded.
 */
const buildBelowPeersCondition = (value: string, kind: string, bound: (peers: string) => string) => {
  // With `value` on the left, the labels of all hosts would be rebuilt on every frame.
  const peers = `${kind} * ${ON_HOST} group_left () ${value}`;
  return [
    value,
    `${ON_HOST} (${peers} >= on (cluster, value) group_left () ${bound(peers)})`,
    `${ON_HOST} (up unless ${ON_HOST} ${kind})`,
  ].join(" unless ");
};

/** Triggers that are enabled by listing their pack in `trigger-packs`, or individually in `triggers`. */
export const PACKS = {
  cluster: [
    CPU_TOO_HOT,
    {
      // Data center GPUs are designed for up to 85 degrees and throttle a few degrees above that.
      name: "gpu-too-hot",
      when: "DCGM_FI_DEV_GPU_TEMP > $limit or gpu_temp > $limit",
      for: "5m",
      recover: "DCGM_FI_DEV_GPU_TEMP < $limit - 5 or gpu_temp < $limit - 5",
      limits: { default: 85 },
      severity: "critical",
      description: OVERHEATING_DESCRIPTION,
      "despite-absence": true,
    },
    {
      // A parallel job is as slow as its slowest host. Vector instructions alone lower the clock by up to a third.
      name: "cpu-slow",
      when: buildBelowPeersCondition(
        `(cpu_clock and ${ON_HOST} cpu_idle < 10)`,
        "cpu_model",
        (peers) => `$limit / 100 * quantile by (cluster, value) (0.5, ${peers})`,
      ),
      for: "30m",
      limits: { default: 60 },
      severity: "critical",
      description: "Hosts with the same CPUs and a similar load run much faster",
    },
    {
      name: "cpu-throttled",
      // A one-off slowdown is ignored, because the average catches up within an hour.
      when: "cpu_throttled - avg_over_time(cpu_throttled[1h]) > 0.1",
      for: "2h",
      severity: "warning",
      description: "The CPUs are repeatedly being throttled due to overheating",
    },
    {
      // Compare with the median rather than the maximum, which a laptop connected for an hour could skew.
      name: "link-degraded",
      when: "net_speed < quantile_over_time(0.5, net_speed[1d])",
      for: "5m",
      // After a day, the slower speed is treated as normal.
      recover: "net_speed > min_over_time(net_speed[1d])",
      severity: "critical",
      description: "A network link on this host has failed or dropped to a lower speed",
    },
    {
      name: "link-slow",
      when: buildBelowPeersCondition(
        "net_speed",
        "net_ports",
        (peers) => `quantile by (cluster, value) (0.1, ${peers})`,
      ),
      for: "1h",
      severity: "warning",
      description: "Nearly all hosts with the same network ports have faster links",
    },
    {
      // A reboot or a single restart of the switch is not a link fault.
      name: "link-unstable",
      when: "net_lost - min_over_time(net_lost[1d]) >= 3",
      severity: "critical",
      description: "A network link is flapping, which kills parallel jobs",
    },
    {
      // Even a good link may have a few hundred errors per hour.
      name: "link-errors",
      when: "avg_over_time(net_errors[1h]) * 3600 > $limit",
      for: "30m",
      limits: { default: 1000 },
      severity: "warning",
      description: "A network link is receiving many corrupted packets: replace the cable before the link fails",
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
      description:
        "All errors have been corrected so far: replace the memory module before an uncorrectable error occurs",
    },
    {
      // Most OOM kills are caused by a job exceeding its own memory limit, which is for the job's owner to fix.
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
      description: "Jobs on this GPU fail or produce wrong results: drain the host",
    },
    {
      // A GPU that has been missing for a week was probably removed on purpose.
      name: "gpu-missing",
      when: "gpu_num < max_over_time(gpu_num[7d])",
      for: "10m",
      severity: "critical",
      description: "The host is reporting fewer GPUs than before",
    },
    {
      name: "gpu-throttled",
      when: "gpu_throttled > 0",
      for: "10m",
      severity: "warning",
      description:
        "{{ value }} GPUs are being throttled by heat or power limits, which slows down the jobs that use them",
    },
    {
      // Only grate-sensor probes file systems directly. Without it, fall back to detecting high load with idle CPUs,
      // which is typical of processes blocked on a file system.
      name: "file-system-hangs",
      when:
        "fs_responding == 0 or count by (cluster) (load_one > 0.5 * cpu_num and cpu_idle + cpu_wio > 90)" +
        " > 1 + 0.05 * sum by (cluster) (up unless host_unexpected == 1) unless on (cluster) count by (cluster) (fs_responding == 0)",
      for: "10m",
      severity: "critical",
      description:
        "{{ if $labels.host }}Processes that access this file system will hang{{ else }}{{ value }} hosts have high load but idle CPUs{{ end }}",
    },
    {
      name: "file-system-missing",
      when: "fs_mounted == 0",
      for: "10m",
      severity: "critical",
      description: "Jobs that start on this host will fail",
    },
    {
      // This does not use `up`, which may miss a short restart because a day of history is read in 12-minute steps.
      name: "host-unstable",
      when: "changes(boottime[1d]) >= 3",
      recover: "changes(boottime[1d]) == 0",
      severity: "warning",
      description: "{{ value }} restarts within a day",
    },
    {
      // Requiring `cpu_num` excludes devices that report no CPUs, such as switches.
      name: "metrics-missing",
      when: "up == 1 unless host_silence_seconds > 0 and on (cluster, host) cpu_num unless on (cluster, host) load_one",
      for: "30m",
      severity: "warning",
      description: "the host is up but is not sending load_one",
      overdue: "missing",
    },
    {
      // Skipped on clusters with a scheduler, where the triggers below are more precise.
      name: "idle-node",
      when: "cpu_idle > 95 and load_fifteen < 0.1 unless on (cluster) node_cores",
      for: "2h",
      recover: "load_five > 0.5",
      severity: "info",
    },
    {
      // A job may take half an hour to read its input.
      name: ALLOCATED_BUT_IDLE,
      when: UNDERUSED,
      for: "1h",
      limits: { default: UNDERUSED_PERCENT },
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
      // Pause the timer instead of resetting it, because the scheduler's controller may well restart during the seven
      // days.
      overdue: "paused",
      "despite-absence": true,
      description: "drained{{ if $labels.reason }}: {{ $labels.reason }}{{ end }}",
    },
    {
      // This does not fire if the scheduler is unresponsive; the source-failing trigger covers that case.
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
  // This pack is for a single workstation.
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
