/** The `storage:` section of the configuration, with a key for each store. */
import { z } from "zod";
import { rrdSchema } from "./gmetad/archive/config.js";
import { remoteSchema } from "./remote/config.js";
import { sqliteSchema } from "./sqlite/config.js";
import { xmlSchema } from "./xml/config.js";

export const storageSchema = z
  .strictObject({
    sqlite: sqliteSchema.prefault({}).describe("Grate's own database of history, which is always on"),
    rrd: rrdSchema.optional().describe("RRD files in gmetad's layout"),
    remote: remoteSchema.optional().describe("A store that accepts Prometheus remote write, such as VictoriaMetrics"),
    xml: xmlSchema.optional().describe("Documents of Ganglia's XML, written to files"),
  })
  .prefault({})
  .meta({ description: "Storage for history older than the window" });

export type StorageConfig = z.output<typeof storageSchema>;

/**
 * How long frames may wait before they are written. All stores are written together, so the one with the shortest interval
 * determines it for all. The first frame arrives one step after the previous spill, so it may wait one step less than `every`.
 */
export function spillEveryMs(standardMs: number, { rrd }: StorageConfig): number {
  if (rrd?.mode !== "write" || rrd.every === undefined) return standardMs;
  return Math.min(standardMs, Math.max(rrd.every - rrd.step, rrd.every / 2));
}
