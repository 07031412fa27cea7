/** Tracks the recipients that cannot be reached. Only a later delivery to a recipient proves that it works again. */

export interface FailedRecipient {
  readonly recipient: string;
  /** Why the latest attempt failed, as one line. */
  readonly reason: string;
}

export interface ReceiverFailure {
  /** The recipients whose latest attempt failed. */
  readonly recipients: readonly FailedRecipient[];
  /** Whether the receiver also has other recipients. */
  readonly isPartial: boolean;
  /** Set if the receiver refused one particular notification, and may accept others. */
  readonly isSelective?: true;
}

const RECIPIENTS_SHOWN_MAX = 3;

/**
 * Explains a failure in one line, naming the recipients unless all of them fail for the same reason. Returns "" if
 * nothing is failing.
 */
export function formatReceiverFailure(failure: ReceiverFailure | undefined): string {
  const { recipients = [], isPartial = false } = failure ?? {};
  const [first] = recipients;
  if (first === undefined) return "";
  if (!isPartial && recipients.every(({ reason }) => reason === first.reason)) return first.reason;
  const shown = recipients.slice(0, RECIPIENTS_SHOWN_MAX).map(({ recipient, reason }) => `${recipient}: ${reason}`);
  const more = recipients.length - shown.length;
  return shown.join("; ") + (more > 0 ? `; and ${more} more` : "");
}
