/**
 * Acknowledges an incident, or adds to an existing acknowledgement. Once the incident is over, the text can be saved as a note.
 */
import { useMemo } from "preact/hooks";
import type { AcknowledgedIncident } from "../../../core/model/alerts/incident.js";
import type { Incident } from "../../api/incidents.js";
import { useAct } from "../data/act.js";
import { now } from "../data/clock.js";
import { useDraft } from "../data/draft.js";
import { showDone, undo } from "../frame/done.jsx";
import { acknowledgeCommand } from "../text/commands.js";
import { formatCount, plural } from "../text/numbers.js";
import { shownHosts } from "../text/shown-hosts.js";
import { formatTime } from "../time/format.js";
import { ActBar } from "./act-bar.jsx";
import { TEXT_LENGTH_MAX, TextField } from "./text-field.jsx";
import { Withdraw } from "./withdraw.jsx";

/** The collector's status if somebody else was faster. */
const CONFLICT = 409;

interface Props {
  readonly incident: Incident;
  readonly onDone: () => void;
}

export function AcknowledgeForm({ incident, onDone }: Props) {
  const { id, status, toMs } = incident;
  const { firing = 0, acknowledgement } = status ?? {};
  const [text, write, discard] = useDraft(`acknowledge ${id}`, "");
  const acknowledging = useAct<AcknowledgedIncident>("acknowledge");
  const noting = useAct("note");
  const typed = text.trim();
  // Alerts that start while somebody is typing have not been seen yet: they are offered afterwards.
  const seen = useMemo(() => status, [id, acknowledgement?.atMs, typed === "" && status]);
  const isOver = status === undefined || seen === undefined || firing === 0;
  const earlier = acknowledgement?.note ?? "";
  const more = (seen?.firing ?? 0) - (acknowledgement?.covered ?? 0);

  const acknowledge = async (note: string) => {
    // Somebody else may have been faster: their acknowledgement is shown before it can be replaced.
    const known = { version: seen?.version, acknowledgedMs: acknowledgement?.atMs };
    const done = await acknowledging.run({ incident: id, note, ...known });
    if (done === undefined) return;
    discard();
    onDone();
    showAcknowledged(done, acknowledgement === undefined);
  };
  const note = async () => {
    if ((await noting.run({ incident: id, text: typed })) === undefined) return;
    discard();
    onDone();
    showDone("Note added.");
  };
  const onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    void (isOver ? note() : acknowledge([earlier, typed].filter(Boolean).join("; ")));
  };

  const { failure, isBusy } = isOver ? noting : acknowledging;
  const isShownAbove = failure?.status === CONFLICT && acknowledgement !== undefined;
  return (
    <form class="fields" onSubmit={onSubmit} data-testid="acknowledge-form">
      {isOver ? (
        <p>
          It cleared at {formatTime(toMs || (status?.clearedMs ?? 0), now.value)}, so there is nothing left to
          acknowledge.
        </p>
      ) : acknowledgement === undefined ? (
        <p>
          {seen.severity === "critical"
            ? "No reminders for a day, because someone is working on it. Hosts that join later are still reported."
            : "No reminders, because someone is working on it. Hosts that join later are still reported."}
        </p>
      ) : (
        <p>
          Acknowledged by {acknowledgement.by} at {formatTime(acknowledgement.atMs, now.value)}
          {earlier !== "" && (
            <>
              : <q>{earlier}</q>
            </>
          )}{" "}
          <Withdraw status={seen} />
        </p>
      )}
      <TextField label="Note" isFirst value={text} onInput={write} lengthMax={TEXT_LENGTH_MAX} />
      <ActBar
        permission={isOver ? "note" : "acknowledge"}
        acting={{ isBusy, failure: isShownAbove ? undefined : failure }}
        title={
          isOver || (acknowledgement !== undefined && more <= 0)
            ? "Add the note"
            : acknowledgement === undefined
              ? seen.firing === 1
                ? "Acknowledge"
                : `Acknowledge ${formatCount(seen.firing)} alerts`
              : `Acknowledge ${formatCount(more)} more`
        }
        isOff={typed === "" && (isOver || more <= 0)}
        command={isOver ? undefined : acknowledgeCommand(seen, text)}
      >
        {!isOver && earlier !== "" && typed !== "" && (
          <button type="button" class="button" disabled={isBusy} onClick={() => acknowledge(typed)}>
            Replace the note
          </button>
        )}
      </ActBar>
    </form>
  );
}

/** @param isFirst false: it replaced an earlier acknowledgement, so it cannot be undone */
function showAcknowledged({ incident, joined }: AcknowledgedIncident, isFirst: boolean): void {
  const { id, trigger, place, version, acknowledgement } = incident;
  const acknowledgedMs = acknowledgement?.atMs;
  const others = {
    title: `${plural(joined, "more since then: acknowledge it", "more since then: acknowledge them")} too`,
    action: "acknowledge",
    body: { incident: id, version, acknowledgedMs },
    done: "Everything is acknowledged.",
  };
  showDone(
    `Acknowledged: ${trigger}, ${shownHosts(place)}.`,
    ...(joined > 0 ? [others] : []),
    ...(isFirst
      ? [undo("acknowledge/end", { incident: id, acknowledgedMs }, "Undone: reminders are sent again.")]
      : []),
  );
}
