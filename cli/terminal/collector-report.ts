/** The collector's own state, as reported by the control port. */
import { z } from "zod";
import { type Status, statusResponse } from "../../core/wire/query-port/index.js";
import type { ControlClient } from "../../viewer/client/control-client.js";

const readinessSchema = z.object({ reasons: z.array(z.string()), notes: z.array(z.string()).default([]) });

export interface CollectorReport extends Status {
  /** Reasons why the collector is not ready; undefined if unknown. */
  readonly faults?: readonly string[];
  /** Problems that do not affect readiness; undefined if unknown. */
  readonly notes?: readonly string[];
}

/**
 * Reads the collector's status and readiness. Returns undefined if no token is available. Client errors are propagated.
 */
export async function readReport(client: ControlClient): Promise<CollectorReport | undefined> {
  const status = await client.read("/status", {}, statusResponse.schema);
  // Status 503 means "not ready"; the response contains the reasons.
  const readiness = await client.read("/readyz", {}, readinessSchema, undefined, [200, 503]);
  return status && { ...status, ...(readiness && { faults: readiness.reasons, notes: readiness.notes }) };
}
