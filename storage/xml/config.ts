/** Configuration of the Ganglia document recorder. */

import { z } from "zod";
import { duration, size } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

export const xmlSchema = z.strictObject({
  dir: z
    .string()
    .regex(/^[^\0]+$/, "expected a directory path, either absolute or relative to the state directory")
    .default("documents")
    .meta({ description: "Output directory for the XML documents, relative to the state directory" }),
  every: duration({ minMs: 1_000, maxMs: HOUR_MS })
    .prefault("15s")
    .meta({ description: "How often an XML document is written" }),
  keep: duration({ minMs: HOUR_MS }).prefault("7d").meta({ description: "Files older than this are deleted" }),
  size: size()
    .refine((bytes) => bytes >= 2 ** 20, "must be at least 1M")
    .prefault("10G")
    .meta({ description: "Maximum total size of the files; above it, the oldest files are deleted" }),
});

export type XmlConfig = z.output<typeof xmlSchema>;
