import { CONFIGURED_ID_PREFIX, type SilenceStatus } from "../../../../core/model/alerts/incident.js";
import { useAction } from "../../data/actions.js";
import { now } from "../../data/clock.js";
import { hasPermission } from "../../data/me.js";
import { ActionBar } from "../../forms/action-bar.jsx";
import { createUndo, showToast } from "../../frame/toast.jsx";
import { buildCancelSilenceCommand } from "../../text/commands.js";
import { plural } from "../../text/numbers.js";
import { computeEdges, px, Row } from "../../time/columns.jsx";
import { formatAge, formatNear } from "../../time/format.js";

/** Shows current and upcoming silences and maintenance on the shared time axis. */
export function SilenceRows({ silences }: { silences: readonly SilenceStatus[] }) {
  return (
    <>
      {silences.map((silence) => (
        <SilenceRow key={silence.id} silence={silence} />
      ))}
    </>
  );
}

function SilenceRow({ silence }: { silence: SilenceStatus }) {
  const { id, kind, what, fromMs, untilMs, by, why, firing } = silence;
  const { leftPx, widthPx } = computeEdges({ fromMs, toMs: untilMs });
  const isUpcoming = fromMs > now.value;
  const formatMoment = (timeMs: number) => formatNear(timeMs, now.value);
  return (
    <Row
      kind="silence"
      testId="silence"
      title={what}
      detail={kind === "maintenance" ? "maintenance" : "silence"}
      heightPx={34}
      reading={
        <>
          <p class="incident-head">
            <b>
              {isUpcoming
                ? `from ${formatMoment(fromMs)} to ${formatNear(untilMs, fromMs)}`
                : `until ${formatMoment(untilMs)}`}
            </b>{" "}
            <span class="quiet">in {formatAge((isUpcoming ? fromMs : untilMs) - now.value)}</span>
          </p>
          <p>
            {by}: <q>{why}</q>
          </p>
          <p class="quiet">
            {firing > 0 ? `${plural(firing, "alert")} firing, notifications held back` : "no matching alerts"}
          </p>
          {!id.startsWith(CONFIGURED_ID_PREFIX) && <CancelSilence silence={silence} />}
        </>
      }
    >
      {widthPx > 0 && <i class="silence-bar" data-kind={kind} style={{ left: px(leftPx), width: px(widthPx) }} />}
    </Row>
  );
}

function CancelSilence({ silence: { id, kind, what } }: { silence: SilenceStatus }) {
  const { run, ...actionState } = useAction<{ readonly again?: object }>("silence/end");
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const result = await run({ id });
    if (result === undefined) return;
    const restore = result.again && createUndo("silence", result.again, "Restored.");
    showToast(`Cancelled: ${what}.`, ...(restore === undefined ? [] : [restore]));
  };
  const isAllowed = hasPermission("silence");
  const form = (
    <form onSubmit={onSubmit}>
      <ActionBar
        permission="silence"
        actionState={actionState}
        isPlain={true}
        title={kind === "silence" ? "Cancel silence" : "Cancel maintenance"}
        command={isAllowed ? undefined : buildCancelSilenceCommand(kind, id)}
      />
    </form>
  );
  if (isAllowed) return form;
  return (
    <details>
      <summary>Cancel</summary>
      {form}
    </details>
  );
}
