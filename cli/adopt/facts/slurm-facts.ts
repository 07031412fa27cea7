import { expandHosts } from "../../../core/config/host-pattern.js";
import { findSetting, type Setting } from "../setting.js";

export interface SlurmFacts {
  readonly cluster: string;
  readonly nodeCount: number;
  /** Hosts that run slurmctld. */
  readonly controllers: readonly string[];
}

/** Maximum number of nodes that Slurm supports. */
const NODES_MAX = 65_536;
const HOST = /^[A-Za-z0-9][A-Za-z0-9.-]*$/;

/** Extracts the cluster name, node count and controllers from the slurm.conf settings. */
export function extractSlurmFacts(settings: readonly Setting[]): SlurmFacts {
  const getValues = (...names: string[]) =>
    settings.flatMap(({ name, values }) => (names.includes(name) ? values : []));
  const nodes = getValues("nodename").filter((list) => list.toUpperCase() !== "DEFAULT");
  return {
    cluster: findSetting(settings, "clustername") ?? "",
    nodeCount: nodes.reduce((sum, list) => sum + (expandHosts(list, NODES_MAX)?.length ?? 0), 0),
    // ControlMachine and BackupController are the names used before Slurm 18.08. The host name may be followed by an
    // address in parentheses.
    controllers: getValues("slurmctldhost", "controlmachine", "backupcontroller")
      .map((host) => host.replace(/\(.*$/, ""))
      .filter((host) => HOST.test(host)),
  };
}
