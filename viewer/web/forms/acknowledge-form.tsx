import { useMemo } from "preact/hooks";
import type { AcknowledgedIncident } from "../../../core/model/alerts/incident.js";
import type { Incident } from "../../api/incidents.js";
import { useAction } from "../data/actions.js";
import { now } from "../data/clock.js";
import { useDraft } from "../data/draft.js";
import { createUndo, showToast } from "../frame/toast.jsx";
import { buildAcknowledgeCommand } from "../text/commands.js";
import { formatCount, plural } from "../text/numbers.js";
import { shortenHosts } from "../text/shown-hosts.js";
import { formatTime } from "../time/format.js";
import { ActionBar } from "./action-bar.jsx";
import { TEXT_LENGTH_MAX, TextField } from "./text-field.jsx";
import { WithdrawButton } from "./withdraw-button.jsx";

/** The HTTP status that the collector returns if another user acknowledged the incident first. */
const STATUS_CONFLICT = 409;

interface Props {
  readonly incident: Incident;
  readonly onDone: () => void;
}

/**
 * A form that acknowledges an incident or adds to an existing acknowledgement. Once the incident is resolved, the text
 * can be saved as a note.
 */
export function AcknowledgeForm({ incident, onDone }: Props) {
  const { id, status, toMs } = incident;
  const { firing = 0, acknowledgement } = status ?? {};
  const [text, write, discard] = useDraft(`acknowledge ${id}`, "");
  const acknowledgeAction = useAction<AcknowledgedIncident>("acknowledge");
  const noteAction = useAction("note");
  const trimmedText = text.trim();
  // Freeze the status while the user is typing, so that they acknowledge only the alerts they have seen. Newer alerts
  // are offered for acknowledgement afterwards.
  const seenStatus = useMemo(() => status, [id, acknowledgement?.atMs, trimmedText === "" && status]);
  const isResolved = status === undefined || seenStatus === undefined || firing === 0;
  const earlierNote = acknowledgement?.note ?? "";
  const uncoveredCount = (seenStatus?.firing ?? 0) - (acknowledgement?.covered ?? 0);

  const acknowledge = async (note: string) => {
    // If another user acknowledged the incident first, their acknowledgement is shown before it can be replaced.
    const expected = { version: seenStatus?.version, acknowledgedMs: acknowledgement?.atMs };
    const result = await acknowledgeAction.run({ incident: id, note, ...expected });
    if (result === undefined) return;
    discard();
    onDone();
    showConfirmation(result, acknowledgement === undefined);
  };
  const note = async () => {
    if ((await noteAction.run({ incident: id, text: trimmedText })) === undefined) return;
    discard();
    onDone();
    showToast("Note added.");
  };
  const onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    void (isResolved ? note() : acknowledge([earlierNote, trimmedText].filter(Boolean).join("; ")));
  };

  const { failure, isBusy } = isResolved ? noteAction : acknowledgeAction;
  const isShownAbove = failure?.status === STATUS_CONFLICT && acknowledgement !== undefined;
  return (
    <form class="fields" onSubmit={onSubmit} data-testid="acknowledge-form">
      {isResolved ? (
        <p>
          The incident cleared at {formatTime(toMs || (status?.clearedMs ?? 0), now.value)}, so there is nothing left to
          acknowledge.
        </p>
      ) : acknowledgement === undefined ? (
        <p>
          {seenStatus.severity === "critical"
            ? "Pauses reminders for a day while someone works on the problem. Newly affected hosts are still reported."
            : "Stops reminders while someone works on the problem. Newly affected hosts are still reported."}
        </p>
      ) : (
        <p>
          Acknowledged by {acknowledgement.by} at {formatTime(acknowledgement.atMs, now.value)}
          {earlierNote !== "" && (
            <>
              : <q>{earlierNote}</q>
            </>
          )}{" "}
          <WithdrawButton status={seenStatus} />
        </p>
      )}
      <TextField label="Note" isFirst value={text} onInput={write} lengthMax={TEXT_LENGTH_MAX} />
      <ActionBar
        permission={isResolved ? "note" : "acknowledge"}
        actionState={{ isBusy, failure: isShownAbove ? undefined : failure }}
        title={
          isResolved || (acknowledgement !== undefined && uncoveredCount <= 0)
            ? "Add note"
            : acknowledgement === undefined
              ? seenStatus.firing === 1
                ? "Acknowledge"
                : `Acknowledge ${formatCount(seenStatus.firing)} alerts`
              : `Acknowledge ${formatCount(uncoveredCount)} more`
        }
        isEmpty={trimmedText === "" && (isResolved || uncoveredCount <= 0)}
        command={isResolved ? undefined : buildAcknowledgeCommand(seenStatus, text)}
      >
        {!isResolved && earlierNote !== "" && trimmedText !== "" && (
          <button type="button" class="button" disabled={isBusy} onClick={() => acknowledge(trimmedText)}>
            Replace note
          </button>
        )}
      </ActionBar>
    </form>
  );
}

/**
 * Shows a confirmation toast with follow-up actions.
 * @param isFirst false if the acknowledgement replaced an earlier one and therefore cannot be undone
 */
function showConfirmation({ incident, joined }: AcknowledgedIncident, isFirst: boolean): void {
  const { id, trigger, place, version, acknowledgement } = incident;
  const acknowledgedMs = acknowledgement?.atMs;
  const others = {
    title: `${plural(joined, "new alert: acknowledge it", "new alerts: acknowledge them")} too`,
    action: "acknowledge",
    body: { incident: id, version, acknowledgedMs },
    done: "Everything is acknowledged.",
  };
  showToast(
    `Acknowledged: ${trigger}, ${shortenHosts(place)}.`,
    ...(joined > 0 ? [others] : []),
    ...(isFirst
      ? [createUndo("acknowledge/end", { incident: id, acknowledgedMs }, "Undone: reminders will resume.")]
      : []),
  );
}
