/** Schema for the `backup` key, which sets when and where the collector writes its backups. */
import { z } from "zod";
import { createCronSchema } from "../../triggers/policy/config.js";

export const backupSchema = z
  .strictObject({
    at: createCronSchema().describe(
      'Schedule in crontab syntax: "0 3 * * *" means every night at 03:00 in the time zone used for notifications',
    ),
    to: z
      .string()
      .min(1)
      .max(4_096)
      .describe("Backup directory; a relative path is resolved against the state directory"),
    keep: z
      .number()
      .int()
      .min(1)
      .max(1_000)
      .default(14)
      .describe("Number of backups to keep; older ones are deleted after each new backup"),
  })
  .optional()
  .describe("Automatic collector backups");

export type BackupConfig = NonNullable<z.output<typeof backupSchema>>;
