/** The configuration of the demo, written like that of a real cluster. */
import { formatAddress } from "../../core/net/address.js";
import { thisMorningMs } from "../../sensors/emulated/scenario.js";
import type { DemoPorts } from "./demo-ports.js";

/**
 * @param asOfMs reference time for events in the cluster, epoch ms
 * @param drained directory for drained hosts
 */
export function demoConfiguration(
  { hosts, hasShortJobs = false }: { readonly hosts: number; readonly hasShortJobs?: boolean },
  asOfMs: number,
  { pages, dump, query, control }: DemoPorts,
  drained: string,
): string {
  return `# The configuration of "grate demo". It is deleted with the demo.
sources:
  - name: khab
    type: emulated
    cluster: khab
    hosts: ${hosts}
    short-jobs: ${hasShortJobs}
    as-of: "${new Date(asOfMs).toISOString()}"
    slow-at: "${new Date(thisMorningMs(asOfMs)).toISOString()}"
    drained: "${drained}"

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
    description: the CPUs will be too hot within minutes
  - name: scratch-filling
    when: part_max_used > 90
    for: 1m
    severity: warning
    send: at-once
    description: "jobs leave their files in /scratch: {{ value }} % are used"
  - name: rack-too-hot
    when: min by (rack) (cpu_temp) > 75
    for: 10m
    severity: critical

# With Slurm they would call scontrol; see deploy/grate.yaml.
commands:
  drain:
    by-hand: operators
    description: Running jobs finish, and no new ones start.
    run: [/bin/sh, -c, 'echo "grate: \${GRATE_REASON:-$GRATE_TRIGGER}\${GRATE_USER:+ ($GRATE_USER)}" > "${drained}/$GRATE_NODE"']
    undo: [/bin/rm, -f, "${drained}/{{node}}"]
    only-if: [/usr/bin/test, -d, "${drained}"]
  resume:
    by-hand: operators
    description: Jobs can start there again.
    run: [/bin/rm, -f, "${drained}/{{node}}"]
    ends: [drain]
  reboot:
    by-hand: operators
    description: Waits until the running jobs have finished.
    run: [/bin/echo, "{{node}} only exists in this demo, and was not rebooted"]

# Nothing has to survive the demo, and a day passes within seconds.
sync: 1m
spill-every: 4h
`;
}
