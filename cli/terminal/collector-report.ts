/** The collector's own state, as reported by the control port. */
import { z } from "zod";
import { type Status, statusAnswer } from "../../core/wire/query-port/index.js";
import type { ControlClient } from "../../viewer/client/control-client.js";

const readinessSchema = z.object({ reasons: z.array(z.string()), notes: z.array(z.string()).default([]) });

export interface CollectorReport extends Status {
  /** Why it is not ready; undefined if unknown. */
  readonly faults?: readonly string[];
  /** Problems that do not affect readiness; undefined if unknown. */
  readonly notes?: readonly string[];
}

/** @returns undefined without a token @throws as the client does */
export async function readReport(client: ControlClient): Promise<CollectorReport | undefined> {
  const status = await client.read("/status", {}, statusAnswer.schema);
  // Status 503 means "not ready"; the answer has the reasons.
  const readiness = await client.read("/readyz", {}, readinessSchema, undefined, [200, 503]);
  return status && { ...status, ...(readiness && { faults: readiness.reasons, notes: readiness.notes }) };
}
