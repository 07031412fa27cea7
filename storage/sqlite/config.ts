/** Configuration of the SQLite store. */

import { z } from "zod";
import { duration, size } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

/** Below this, the history would hold less than the window in memory. */
const KEEP_MS_MIN = HOUR_MS;

/** A day of 100 hosts with 35 metrics takes about 15 MB. A limit below a few days of that is probably a mistaken unit. */
const SIZE_BYTES_MIN = 64 * 2 ** 20;

export const sqliteSchema = z.strictObject({
  file: z
    .string()
    .regex(/^[^\0]+$/, "expected a path of a file, relative to the state directory or absolute")
    .default("history.db")
    .meta({ description: "The database file, relative to the state directory" }),
  keep: duration({ minMs: KEEP_MS_MIN })
    .optional()
    .meta({ description: "Samples and events older than this are deleted; by default they are kept forever" }),
  "size-limit": size()
    .refine((bytes) => bytes >= SIZE_BYTES_MIN, "expected at least 64M")
    .optional()
    .meta({
      description: "Above this, the oldest samples are deleted, whatever their age; by default there is no limit",
    }),
});
