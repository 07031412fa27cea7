/** Usage of each local file system, by mount point. */
import { statfs } from "node:fs/promises";
import type { Clock } from "../../../core/base/clock.js";
import { getOrInsert } from "../../../core/base/maps.js";
import { createSpaceReader, findLocalDisks, type Space } from "../disk/index.js";
import { readMountTables } from "../disk/machine-mounts.js";
import type { Mount } from "../disk/mount-table.js";
import { createPartSpec, type MetricSpec, type Probe, type Reading, type Roots } from "../probe.js";

const commonProperties = { type: "float", units: "%", slope: "both", tmaxS: 180, decimals: 1, group: "disk" } as const;

// biome-ignore format: a table is read by columns
export const PARTITION_SPECS = {
  space:     { ...commonProperties, name: "part_used_*",     title: "Disk Space Used on *", description: "Percentage of space used on *" },
  inodes:    { ...commonProperties, name: "inodes_used_*",   title: "Inodes Used on *",     description: "Percentage of inodes used on *" },
  maxInodes: { ...commonProperties, name: "inodes_max_used", title: "Maximum Inodes Used",  description: "Highest percentage of inodes used on any local file system" },
} satisfies Record<string, MetricSpec>;

/**
 * Maximum number of file systems to report. A typical node has about five, and the operating system's own file systems
 * are listed first.
 */
const PARTITIONS_MAX = 16;

/** Creates a probe for the space and inode usage of each local file system. */
export function createPartitionsProbe(
  roots: Roots,
  clock: Clock,
  querySpace: (path: string) => Promise<Space> = statfs,
): Probe {
  const readSpace = createSpaceReader(clock, querySpace);
  const specs = new Map<string, Record<"space" | "inodes", MetricSpec>>();
  return {
    name: "partitions",
    async measure() {
      const tables = await readMountTables(roots);
      const readings = new Map<MetricSpec, number>();
      for (const mount of findLocalDisks(tables.machine.filter(isOutsideEtc)).slice(0, PARTITIONS_MAX)) {
        const { path } = mount;
        // The "disk" probe queries the same file systems and reports any errors.
        const space = await readSpace(mount, tables).catch(() => undefined);
        if (space === undefined || space === "hidden" || space.blocks === 0) continue;
        const spec = getOrInsert(specs, toPartName(path), () => ({
          space: createPartSpec(PARTITION_SPECS.space, toPartName(path), path),
          inodes: createPartSpec(PARTITION_SPECS.inodes, toPartName(path), path),
        }));
        readings.set(spec.space, (100 * (space.blocks - space.bavail)) / space.blocks);
        const { files = 0, ffree = 0 } = space;
        if (files === 0) continue;
        const inodesUsed = (100 * (files - ffree)) / files;
        readings.set(spec.inodes, inodesUsed);
        readings.set(PARTITION_SPECS.maxInodes, Math.max(inodesUsed, readings.get(PARTITION_SPECS.maxInodes) ?? 0));
      }
      return [...readings].map(([spec, value]): Reading => ({ spec, value }));
    },
  };
}

/** In a container, individual files such as /etc/hosts are mounted from the host's disk. */
const isOutsideEtc = ({ path }: Mount) => !path.startsWith("/etc/");

/** Converts a mount point to part of a metric name. The root is "rootfs", as in Ganglia's disk module. */
function toPartName(path: string): string {
  return path === "/"
    ? "rootfs"
    : path
        .slice(1)
        .replace(/[^A-Za-z0-9]+/g, "_")
        .slice(0, 64);
}
