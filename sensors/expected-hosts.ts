/** The `expected` key, which every type of source has. */
import { z } from "zod";
import { expandHosts } from "../core/config/host-pattern.js";

/** Maximum number of expected hosts per cluster. The largest known Ganglia clusters have about 50,000 hosts. */
export const EXPECTED_HOSTS_MAX = 65_536;

interface ExpectedHosts {
  /** The hosts' cluster; undefined for any of the source's clusters. */
  readonly cluster: string | undefined;
  readonly names: readonly string[];
}

/** Creates the schema for the hosts that belong to a source: one host list, or a list for each cluster. */
export const expectedHosts = () =>
  z
    .union([z.string(), z.record(z.string().min(1), z.string())], 'expected host names such as "node[0001-1000]"')
    .transform((raw, context): readonly ExpectedHosts[] => {
      const lists = typeof raw === "string" ? [[undefined, raw] as const] : Object.entries(raw);
      return lists.map(([cluster, list]) => {
        const names = expandHosts(list, EXPECTED_HOSTS_MAX) ?? [];
        if (names.length > 0) return { cluster, names };
        const message = `expected up to ${EXPECTED_HOSTS_MAX} host names without wildcards, such as "node[0001-1000]"`;
        context.addIssue({ code: "custom", message, path: cluster === undefined ? [] : [cluster] });
        return { cluster, names };
      });
    })
    .meta({
      title: "host list, or one per cluster",
      description:
        'The full names of all hosts, such as "node[0001-1000]". Commands, pools and `grate pick` use only named hosts, and hosts that have never reported count as down',
    })
    .optional();
