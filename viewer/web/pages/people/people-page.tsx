/** Tokens for scripts; for administrators also who is signed in, and who changed what. */

import { useState } from "preact/hooks";
import type { z } from "zod";
import type { auditSchema, sessionsSchema, tokensSchema } from "../../../../core/control-port/people-response.js";
import { ROLES, type Role } from "../../../../core/model/people/people.js";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import { act, failureText, useAct } from "../../data/act.js";
import { ApiError, answerOf } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { may, me } from "../../data/me.js";
import { useAnswer } from "../../data/use-response.js";
import { ActBar } from "../../forms/act-bar.jsx";
import { TextField } from "../../forms/text-field.jsx";
import { showDone } from "../../frame/done.jsx";
import { ROLE_WORDS, signInLink } from "../../frame/user-menu.jsx";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import { Select } from "../../parts/select.jsx";
import { Table } from "../../parts/table.jsx";
import { formatAge, formatTime } from "../../time/format.js";

export function PeoplePage() {
  const known = me.value;
  if (known === undefined) return <Pending />;
  return (
    <article data-testid="people-page">
      <header class="now-band">
        <h1>{may("people") ? "People" : "Tokens"}</h1>
      </header>
      <div class="tables">
        {known.name === "" ? <a href={signInLink()}>Sign in to see your tokens.</a> : <Tokens role={known.role} />}
        {may("people") && <Sessions />}
      </div>
      {may("people") && (
        <div class="tables">
          <Audit />
        </div>
      )}
    </article>
  );
}

type TokensAnswer = z.output<typeof tokensSchema>;
const LASTS = { 7: "7d", 30: "30d", 90: "90d", 365: "1y" } as const;

function Tokens({ role }: { role: Role }) {
  const { answer, ...request } = useAnswer("tokens", answerOf<TokensAnswer>("/people/tokens"));
  const change = request.retry;
  return (
    <Table
      title="Tokens for scripts"
      none="There are none."
      rows={answer?.tokens ?? request}
      columns={[
        ["For", ({ title }) => title],
        ["Owner", ({ owner }) => owner],
        ["Role", (token) => ROLE_WORDS[token.role]],
        ["Used", ({ usedMs }) => (usedMs === 0 ? "never" : ago(usedMs))],
        ["Expires", ({ expiresMs }) => formatTime(expiresMs, now.value)],
        ["", ({ id, title }) => <End action="token/end" id={id} what={title} onDone={change} />],
      ]}
    >
      <NewToken roles={ROLES.slice(1, ROLES.indexOf(role) + 1)} onDone={change} />
    </Table>
  );
}

function NewToken({ roles, onDone }: { roles: readonly Role[]; onDone: () => void }) {
  const [title, setTitle] = useState("");
  const [role, setRole] = useState<Role>("user");
  const [days, setDays] = useState<string>("90");
  const [made, setMade] = useState("");
  const { run, ...acting } = useAct<{ readonly secret: string }>("token");
  if (made !== "") {
    return (
      <div class="fields" role="status">
        <p>Copy the token now: it is not shown again.</p>
        <Copyable text={made} label="Token" />
        <p>
          Scripts send it as a header: <code>authorization: Bearer grate_...</code>
        </p>
        <p>
          <button type="button" class="button" onClick={() => setMade("")}>
            Done
          </button>
        </p>
      </div>
    );
  }
  return (
    <form
      class="fields"
      onSubmit={async (event) => {
        event.preventDefault();
        const answer = await run({ title: title.trim(), role, forMs: Number(days) * DAY_MS });
        if (answer === undefined) return;
        setTitle("");
        setMade(answer.secret);
        onDone();
      }}
    >
      <h3>New token</h3>
      <TextField label="For" value={title} onInput={setTitle} lengthMax={100} placeholder="which script uses it" />
      <label>
        Role
        <Select value={role} options={roles.map((one) => [one, ROLE_WORDS[one]])} onChoose={setRole} />
      </label>
      <label>
        Lasts
        <Select value={days} options={Object.entries(LASTS).map(([count, text]) => [count, text])} onChoose={setDays} />
      </label>
      <ActBar
        permission="read"
        acting={acting}
        title="Create token"
        missing={title.trim() === "" ? "Enter what it is for, so that you can tell later." : ""}
      />
    </form>
  );
}

function Sessions() {
  const { answer, ...request } = useAnswer("sessions", answerOf<z.output<typeof sessionsSchema>>("/people/sessions"));
  return (
    <Table
      title="Signed in"
      none="Nobody"
      rows={answer?.sessions ?? request}
      columns={[
        ["Name", ({ name }) => name],
        ["Role", ({ role }) => ROLE_WORDS[role]],
        ["From", ({ from, method }) => `${from} (${method})`],
        ["Used", ({ usedMs }) => ago(usedMs)],
        [
          "",
          ({ id, name, isOwn }) =>
            isOwn ? "this browser" : <End action="session/end" id={id} what={name} onDone={request.retry} />,
        ],
      ]}
    />
  );
}

interface EndProps {
  readonly action: string;
  readonly id: string;
  readonly what: string;
  readonly onDone: () => void;
}

/** Cannot be undone, so it asks again. */
function End({ action, id, what, onDone }: EndProps) {
  const [isAsked, setAsked] = useState(false);
  const end = async () => {
    try {
      await act(action, { id });
      showDone(`Ended: ${what}.`);
      onDone();
    } catch (error) {
      showDone(error instanceof ApiError ? failureText(error) : String(error));
    }
  };
  return (
    <button
      type="button"
      class="link"
      aria-label={`End: ${what}`}
      onBlur={() => setAsked(false)}
      onClick={() => (isAsked ? end() : setAsked(true))}
    >
      {isAsked ? "Really end it?" : "End"}
    </button>
  );
}

type AuditAnswer = z.output<typeof auditSchema>;
type AuditRecord = AuditAnswer["records"][number];

/** What people changed or tried to change, newest first. */
function Audit() {
  const [before, setBefore] = useState(0);
  const { answer, ...request } = useAnswer(`audit ${before}`, (signal) =>
    answerOf<AuditAnswer>(`/people/audit${before === 0 ? "" : `?before=${before}`}`)(signal),
  );
  return (
    <Table
      title="Audit log"
      none="There is nothing yet."
      rows={answer?.records ?? request}
      columns={[
        ["Time", ({ time }) => formatTime(Date.parse(time), now.value, true)],
        ["Name", ({ by, via }) => by || ROLE_WORDS.anonymous + (via === "shell" ? ` (${via})` : "")],
        ["From", ({ from }) => from],
        ["Action", (record) => <What record={record} />],
      ]}
    >
      <p class="flow">
        {before !== 0 && (
          <button type="button" class="button" onClick={() => setBefore(0)}>
            Newest
          </button>
        )}
        {answer !== undefined && answer.before !== 0 && (
          <button type="button" class="button" onClick={() => setBefore(answer.before)}>
            Older
          </button>
        )}
      </p>
    </Table>
  );
}

/** "silence hosts cn[001-004], forMs 7200000, why new firmware" */
function What({ record: { action, asked, rejected } }: { record: AuditRecord }) {
  const given = Object.entries(asked ?? {}).filter(([, value]) => value !== "" && value !== false);
  const texts = given.map(([name, value]) => `${name} ${typeof value === "object" ? JSON.stringify(value) : value}`);
  return (
    <>
      <b>{action.slice(1)}</b> {texts.join(", ")}
      {rejected !== undefined && <p data-tone="critical">rejected: {rejected}</p>}
    </>
  );
}

const ago = (timeMs: number) => `${formatAge(now.value - timeMs)} ago`;
