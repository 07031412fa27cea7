/** SQLite store configuration. */

import { z } from "zod";
import { duration, size } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

/** Minimum retention period. Anything shorter would keep less history than the in-memory window. */
const KEEP_MS_MIN = HOUR_MS;

/**
 * Lowest allowed value for the size limit. A day of data for 100 hosts with 35 metrics takes about 15 MB, so a smaller
 * value is probably a mistake in the unit.
 */
const SIZE_BYTES_MIN = 64 * 2 ** 20;

export const sqliteSchema = z.strictObject({
  file: z
    .string()
    .regex(/^[^\0]+$/, "expected a file path, either absolute or relative to the state directory")
    .default("history.db")
    .meta({ description: "The database file, relative to the state directory" }),
  keep: duration({ minMs: KEEP_MS_MIN })
    .optional()
    .meta({ description: "Samples and events older than this are deleted; by default they are kept forever" }),
  "size-limit": size()
    .refine((bytes) => bytes >= SIZE_BYTES_MIN, "must be at least 64M")
    .optional()
    .meta({
      description:
        "Maximum database size; above it, the oldest samples are deleted regardless of age. Unlimited by default",
    }),
});
