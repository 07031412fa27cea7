/** Configuration of the emulated cluster source. */

import { z } from "zod";
import { duration, name } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { expectedHosts } from "../expected-hosts.js";

/**
 * Allowed range and default for the host count. The minimum is needed to form racks, and the maximum limits the
 * computation time.
 */
export const EMULATED_HOSTS = { min: 8, max: 2_000, default: 200 } as const;

const HOST_COUNT_MESSAGE = `expected a number of hosts from ${EMULATED_HOSTS.min} to ${EMULATED_HOSTS.max}`;

const time = z.iso
  .datetime("expected a time such as 2026-12-24T08:00:00Z")
  .transform((text) => Date.parse(text))
  .optional();

export const emulatedSchema = z.strictObject({
  name: name().describe("A unique name, shown in the status, logs and alerts"),
  type: z.literal("emulated").describe("Emulates a cluster with jobs and failures, as `grate demo` does"),
  cluster: name().describe("Name of the emulated cluster"),
  hosts: z
    .number(HOST_COUNT_MESSAGE)
    .int(HOST_COUNT_MESSAGE)
    .min(EMULATED_HOSTS.min, HOST_COUNT_MESSAGE)
    .max(EMULATED_HOSTS.max, HOST_COUNT_MESSAGE)
    .default(EMULATED_HOSTS.default)
    .describe("Number of hosts"),
  expected: expectedHosts(),
  "short-jobs": z
    .boolean()
    .default(false)
    .describe("Make small jobs last only minutes, which produces about ten jobs per host per day"),
  every: duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("5s").describe("Interval between frames"),
  seed: z
    .number()
    .int()
    .min(0)
    .max(1e9)
    .default(1)
    .describe("Random seed; each value produces a different simulated day"),
  "slow-at": time.describe(
    "Start of a simulated one-hour file server overload caused by a job; defaults to 16 hours before as-of",
  ),
  "as-of": time.describe(
    "Reference time for the simulated failures (one host is overheating, and another has been down for an hour); defaults to the startup time",
  ),
  drained: z
    .string()
    .optional()
    .describe("A directory with one file per drained host, named after the host and containing the reason"),
});

export type EmulatedConfig = z.output<typeof emulatedSchema>;
