/** Configuration of the source that replays Ganglia XML documents from files. */

import { z } from "zod";
import { duration, name, size } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { expectedHosts } from "../expected-hosts.js";

const FILES_MAX = 10_000;

export const gangliaFilesSchema = z.strictObject({
  name: name().describe("A unique name, shown in the status, logs and alerts"),
  type: z.literal("ganglia-files").describe("Replays recorded Ganglia XML documents"),
  files: z
    .array(z.string().regex(/^[^\0]+$/, "expected the path of a file or directory"))
    .min(1)
    .max(FILES_MAX)
    .meta({ description: "Files (.xml, .xml.gz) or directories of them, replayed in this order" }),
  expected: expectedHosts(),
  every: duration({ minMs: 1, maxMs: HOUR_MS }).prefault("100ms").meta({ description: "Interval between documents" }),
  "size-limit": size()
    .refine((bytes) => bytes >= 2 ** 16 && bytes <= 2 ** 30, "out of range, expected 64K to 1G")
    .prefault("128M")
    .meta({ description: "Maximum size of an uncompressed document" }),
});

export type GangliaFilesConfig = z.output<typeof gangliaFilesSchema>;
