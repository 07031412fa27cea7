import type { Clock } from "../../core/base/clock.js";
import { type Quota, RateLimit, takeAll } from "../../core/base/rate-limit.js";
import { toSenderRole } from "../../core/model/people/people.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { getClientKey } from "../../core/net/client-limit.js";
import type { AuditLog, AuditRecord } from "./audit-log.js";

/** Maximum number of refusals recorded per hour for one person or address, and for all anonymous senders together. */
export const REFUSALS_PER_SENDER_MAX = 100;
export const ANONYMOUS_REFUSALS_MAX = 600;

/**
 * Writes refused requests to the audit log. Anyone can cause a refusal, so their rate is limited, and the next record
 * for the same role reports how many were omitted.
 */
export class RefusalLog {
  readonly #audit: Pick<AuditLog, "write">;
  readonly #bySender: RateLimit;
  readonly #anonymous: RateLimit;
  readonly #omitted = { anonymous: 0, user: 0, operator: 0 };

  constructor(audit: Pick<AuditLog, "write">, clock: Clock) {
    this.#audit = audit;
    this.#bySender = new RateLimit({ countMax: REFUSALS_PER_SENDER_MAX, windowMs: HOUR_MS, clock });
    this.#anonymous = new RateLimit({ countMax: ANONYMOUS_REFUSALS_MAX, windowMs: HOUR_MS, clock });
  }

  /** Records a refusal. It never throws, because the request has been refused either way. */
  write(record: AuditRecord, reason: string): void {
    const role = toSenderRole(record.role);
    const quotas: Quota[] =
      role === "anonymous"
        ? [
            [this.#anonymous, ""],
            [this.#bySender, getClientKey(record.from)],
          ]
        : [[this.#bySender, `${role} ${record.by}`]];
    const omitted = this.#omitted[role]++;
    if (takeAll(quotas) > 0) return;
    const note = omitted === 0 ? "" : ` (earlier refusals that were not recorded: ${omitted})`;
    try {
      this.#audit.write({ ...record, rejected: reason + note });
      this.#omitted[role] = 0;
    } catch {
      // The next record reports this one as omitted.
    }
  }
}
