/** Configuration of the recorder of Ganglia documents. */

import { z } from "zod";
import { duration, size } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

export const xmlSchema = z.strictObject({
  dir: z
    .string()
    .regex(/^[^\0]+$/, "expected a path of a directory, relative to the state directory or absolute")
    .default("documents")
    .meta({ description: "Where the documents are written, relative to the state directory" }),
  every: duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("15s").meta({ description: "Time between two documents" }),
  keep: duration({ minMs: HOUR_MS }).prefault("7d").meta({ description: "Files older than this are deleted" }),
  size: size()
    .refine((bytes) => bytes >= 2 ** 20, "expected at least 1M")
    .prefault("10G")
    .meta({ description: "When all files together are larger than this, the oldest are deleted" }),
});

export type XmlConfig = z.output<typeof xmlSchema>;
