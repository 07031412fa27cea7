/** Configuration of the source that emulates a cluster. */

import { z } from "zod";
import { duration, name } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

/** Fewer hosts would not form racks, more take too long to compute. */
export const EMULATED_HOSTS = { least: 8, most: 2_000, usual: 200 } as const;

const HOSTS_EXPECTED = `expected a number of hosts from ${EMULATED_HOSTS.least} to ${EMULATED_HOSTS.most}`;

const time = z.iso
  .datetime("expected a time such as 2026-12-24T08:00:00Z")
  .transform((text) => Date.parse(text))
  .optional();

export const emulatedSchema = z.strictObject({
  name: name().describe("A unique name, shown in the status, logs and alerts"),
  type: z.literal("emulated").describe("Emulates a cluster with jobs and failures, as `grate demo` does"),
  cluster: name().describe("Name of the emulated cluster"),
  hosts: z
    .number(HOSTS_EXPECTED)
    .int(HOSTS_EXPECTED)
    .min(EMULATED_HOSTS.least, HOSTS_EXPECTED)
    .max(EMULATED_HOSTS.most, HOSTS_EXPECTED)
    .default(EMULATED_HOSTS.usual)
    .describe("Number of hosts"),
  "short-jobs": z.boolean().default(false).describe("Small jobs run for minutes: about ten jobs per host and day"),
  every: duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("5s").describe("Time between two frames"),
  seed: z.number().int().min(0).max(1e9).default(1).describe("Each number simulates a different day"),
  "slow-at": time.describe(
    "When a job begins to overload the file server for an hour; 16 hours before as-of by default",
  ),
  "as-of": time.describe("When the hot host is hot and the dead one has been dead for an hour; the start by default"),
  drained: z
    .string()
    .optional()
    .describe("A directory with a file for each drained host: its name is the host's, its content the reason"),
});

export type EmulatedConfig = z.output<typeof emulatedSchema>;
