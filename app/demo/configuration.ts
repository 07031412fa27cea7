import { formatAddress } from "../../core/net/address.js";
import { getThisMorningMs } from "../../sensors/emulated/scenario.js";
import type { DemoPorts } from "./demo-ports.js";

/**
 * Generates the demo configuration as YAML, in the style of a real cluster's configuration.
 * @param asOfMs reference time for cluster events, in epoch ms
 * @param drainedDir directory for drained hosts
 */
export function generateDemoConfiguration(
  { hosts, hasShortJobs = false }: { readonly hosts: number; readonly hasShortJobs?: boolean },
  asOfMs: number,
  { pages, dump, query, control }: DemoPorts,
  drainedDir: string,
): string {
  return `# Configuration for "grate demo". It is deleted when the demo exits.
sources:
  - name: khab
    type: emulated
    cluster: khab
    hosts: ${hosts}
    short-jobs: ${hasShortJobs}
    as-of: "${new Date(asOfMs).toISOString()}"
    slow-at: "${new Date(getThisMorningMs(asOfMs)).toISOString()}"
    drained: "${drainedDir}"

infra: "head*,login*,nfs*"

serve: { dump: "${formatAddress(dump)}", query: "${formatAddress(query)}", control: "${formatAddress(control)}" }
viewer: { listen: "${formatAddress(pages)}" }

notifications: { link: "http://${formatAddress(pages)}" }
trigger-packs: [cluster]
triggers:
  - name: fan-stopped
    when: fan_speed == 0
    for: 1m
    severity: warning
    description: the CPUs will overheat within minutes
  - name: scratch-filling
    when: part_max_used > 90
    for: 1m
    severity: warning
    send: at-once
    description: "jobs are leaving files in /scratch, which is {{ value }} % full"
  - name: rack-too-hot
    when: min by (rack) (cpu_temp) > 75
    for: 10m
    severity: critical

# With Slurm, these would call scontrol; see deploy/grate.yaml.
commands:
  drain:
    by-hand: operators
    description: Lets running jobs finish but prevents new jobs from starting.
    run: [/bin/sh, -c, 'echo "grate: \${GRATE_REASON:-$GRATE_TRIGGER}\${GRATE_USER:+ ($GRATE_USER)}" > "${drainedDir}/$GRATE_NODE"']
    undo: [/bin/rm, -f, "${drainedDir}/{{node}}"]
    only-if: [/usr/bin/test, -d, "${drainedDir}"]
  resume:
    by-hand: operators
    description: Allows jobs to start on the host again.
    run: [/bin/rm, -f, "${drainedDir}/{{node}}"]
    ends: [drain]
  reboot:
    by-hand: operators
    description: Waits until the running jobs have finished.
    run: [/bin/echo, "{{node}} exists only in this demo, so it was not rebooted"]

# The demo's data is temporary, and a day is simulated within seconds.
sync: 1m
spill-every: 4h
`;
}
