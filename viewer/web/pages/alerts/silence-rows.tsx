/** Current and upcoming silences and maintenance, on the common time axis. */
import { CONFIGURED_ID, type SilenceStatus } from "../../../../core/model/alerts/incident.js";
import { useAct } from "../../data/act.js";
import { now } from "../../data/clock.js";
import { may } from "../../data/me.js";
import { ActBar } from "../../forms/act-bar.jsx";
import { showDone, undo } from "../../frame/done.jsx";
import { endSilenceCommand } from "../../text/commands.js";
import { plural } from "../../text/numbers.js";
import { edgesOf, px, Row } from "../../time/columns.jsx";
import { formatAge, formatNear } from "../../time/format.js";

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
  const { leftPx, widthPx } = edgesOf({ fromMs, toMs: untilMs });
  const isToCome = fromMs > now.value;
  const time = (timeMs: number) => formatNear(timeMs, now.value);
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
            <b>{isToCome ? `from ${time(fromMs)} to ${formatNear(untilMs, fromMs)}` : `until ${time(untilMs)}`}</b>{" "}
            <span class="quiet">in {formatAge((isToCome ? fromMs : untilMs) - now.value)}</span>
          </p>
          <p>
            {by}: <q>{why}</q>
          </p>
          <p class="quiet">
            {firing > 0 ? `${plural(firing, "alert")} firing, notifications held back` : "no matching alerts"}
          </p>
          {!id.startsWith(CONFIGURED_ID) && <EndSilence silence={silence} />}
        </>
      }
    >
      {widthPx > 0 && <i class="silence-bar" data-kind={kind} style={{ left: px(leftPx), width: px(widthPx) }} />}
    </Row>
  );
}

function EndSilence({ silence: { id, kind, what } }: { silence: SilenceStatus }) {
  const { run, ...acting } = useAct<{ readonly again?: object }>("silence/end");
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const ended = await run({ id });
    if (ended === undefined) return;
    const restore = ended.again && undo("silence", ended.again, "Restored.");
    showDone(`Ended: ${what}.`, ...(restore === undefined ? [] : [restore]));
  };
  const isAllowed = may("silence");
  const form = (
    <form onSubmit={onSubmit}>
      <ActBar
        permission="silence"
        acting={acting}
        isPlain={true}
        title={kind === "silence" ? "End the silence" : "End the maintenance"}
        command={isAllowed ? undefined : endSilenceCommand(kind, id)}
      />
    </form>
  );
  if (isAllowed) return form;
  return (
    <details>
      <summary>End it</summary>
      {form}
    </details>
  );
}
