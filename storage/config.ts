/** The `storage:` section of the configuration, with a key for each store. */
import { z } from "zod";
import { rrdSchema } from "./gmetad/archive/config.js";
import { remoteSchema } from "./remote/config.js";
import { sqliteSchema } from "./sqlite/config.js";
import { xmlSchema } from "./xml/config.js";

export const storageSchema = z
  .strictObject({
    sqlite: sqliteSchema.prefault({}).describe("Grate's own history database, which is always enabled"),
    rrd: rrdSchema.optional().describe("RRD files in gmetad's layout"),
    remote: remoteSchema.optional().describe("A store that accepts Prometheus remote write, such as VictoriaMetrics"),
    xml: xmlSchema.optional().describe("Ganglia XML documents, written to files"),
  })
  .prefault({})
  .meta({ description: "Storage for history older than the window" });

export type StorageConfig = z.output<typeof storageSchema>;

/**
 * Returns how long frames may be buffered before they are written. All stores are written together, so the shortest
 * interval applies to all of them. The result can be one step shorter than `every`, because the first frame arrives one
 * step after the previous spill.
 */
export function getSpillIntervalMs(defaultMs: number, { rrd }: StorageConfig): number {
  if (rrd?.mode !== "write" || rrd.every === undefined) return defaultMs;
  return Math.min(defaultMs, Math.max(rrd.every - rrd.step, rrd.every / 2));
}
