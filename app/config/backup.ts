/** The key `backup`: when the collector backs itself up, and where to. */
import { z } from "zod";
import { cron } from "../../triggers/policy/config.js";

export const backupSchema = z
  .strictObject({
    at: cron().describe('When, as in crontab: "0 3 * * *" is each night at 3, in the time zone of notifications'),
    to: z
      .string()
      .min(1)
      .max(4_096)
      .describe("Directory of the backups; a relative path starts at the state directory"),
    keep: z
      .number()
      .int()
      .min(1)
      .max(1_000)
      .default(14)
      .describe("How many to keep; older ones are deleted after a new one"),
  })
  .optional()
  .describe("Automatic backups of the collector");

export type BackupConfig = NonNullable<z.output<typeof backupSchema>>;
