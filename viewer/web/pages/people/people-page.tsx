import { useState } from "preact/hooks";
import type { z } from "zod";
import type { auditSchema, sessionsSchema, tokensSchema } from "../../../../core/control-port/people-response.js";
import { ROLES, type Role } from "../../../../core/model/people/people.js";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import { formatFailure, submitAction, useAction } from "../../data/actions.js";
import { ApiError, createFetcher } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { hasPermission, me } from "../../data/me.js";
import { useResponse } from "../../data/use-response.js";
import { ActionBar } from "../../forms/action-bar.jsx";
import { TextField } from "../../forms/text-field.jsx";
import { showToast } from "../../frame/toast.jsx";
import { linkToSignIn, ROLE_LABELS } from "../../frame/user-menu.jsx";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import { Select } from "../../parts/select.jsx";
import { Table } from "../../parts/table.jsx";
import { formatAge, formatTime } from "../../time/format.js";

/** The page for managing API tokens and sessions. Administrators see those of all users, and who changed what. */
export function PeoplePage() {
  const user = me.value;
  if (user === undefined) return <Pending />;
  return (
    <article data-testid="people-page">
      <header class="now-band">
        <h1>{hasPermission("people") ? "People" : "Tokens and sessions"}</h1>
      </header>
      <div class="tables">
        {user.name === "" ? <a href={linkToSignIn()}>Sign in to see your tokens.</a> : <Tokens role={user.role} />}
        {user.name !== "" && <Sessions />}
      </div>
      {hasPermission("people") && (
        <div class="tables">
          <AuditLog />
        </div>
      )}
    </article>
  );
}

type TokensResponse = z.output<typeof tokensSchema>;
const LIFETIMES = { 7: "7d", 30: "30d", 90: "90d", 365: "1y" } as const;

function Tokens({ role }: { role: Role }) {
  const { response, ...request } = useResponse("tokens", createFetcher<TokensResponse>("/people/tokens"));
  const reload = request.retry;
  return (
    <Table
      title="Tokens for scripts"
      emptyText="No tokens yet."
      rows={response?.tokens ?? request}
      columns={[
        ["For", ({ title }) => title],
        ["Owner", ({ owner }) => owner],
        ["Role", (token) => ROLE_LABELS[token.role]],
        ["Used", ({ usedMs }) => (usedMs === 0 ? "never" : formatAgo(usedMs))],
        ["Expires", ({ expiresMs }) => formatTime(expiresMs, now.value)],
        ["", ({ id, title }) => <RevokeButton action="token/end" id={id} subject={title} onDone={reload} />],
      ]}
    >
      <NewToken roles={ROLES.slice(1, ROLES.indexOf(role) + 1)} onDone={reload} />
    </Table>
  );
}

function NewToken({ roles, onDone }: { roles: readonly Role[]; onDone: () => void }) {
  const [title, setTitle] = useState("");
  const [role, setRole] = useState<Role>("user");
  const [days, setDays] = useState<string>("90");
  const [secret, setSecret] = useState("");
  const { run, ...actionState } = useAction<{ readonly secret: string }>("token");
  if (secret !== "") {
    return (
      <div class="fields" role="status">
        <p>Copy the token now: it will not be shown again.</p>
        <Copyable text={secret} label="Token" />
        <p>
          Send the token in this header: <code>authorization: Bearer grate_...</code>
        </p>
        <p>
          <button type="button" class="button" onClick={() => setSecret("")}>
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
        const response = await run({ title: title.trim(), role, forMs: Number(days) * DAY_MS });
        if (response === undefined) return;
        setTitle("");
        setSecret(response.secret);
        onDone();
      }}
    >
      <h3>New token</h3>
      <TextField label="Purpose" value={title} onInput={setTitle} lengthMax={100} placeholder="which script uses it" />
      <label>
        Role
        <Select value={role} options={roles.map((option) => [option, ROLE_LABELS[option]])} onChoose={setRole} />
      </label>
      <label>
        Lasts
        <Select
          value={days}
          options={Object.entries(LIFETIMES).map(([count, text]) => [count, text])}
          onChoose={setDays}
        />
      </label>
      <ActionBar
        permission="read"
        actionState={actionState}
        title="Create token"
        missing={title.trim() === "" ? "Describe what the token is for, so that you can identify it later." : ""}
      />
    </form>
  );
}

function Sessions() {
  const { response, ...request } = useResponse(
    "sessions",
    createFetcher<z.output<typeof sessionsSchema>>("/people/sessions"),
  );
  return (
    <Table
      title="Signed in"
      emptyText="Nobody"
      rows={response?.sessions ?? request}
      columns={[
        ["Name", ({ name }) => name],
        ["Role", ({ role }) => ROLE_LABELS[role]],
        [
          "From",
          ({ from, method, keptUntilMs }) => (
            <>
              {from} ({method})
              {keptUntilMs !== undefined && <p class="quiet">kept until {formatTime(keptUntilMs, now.value)}</p>}
            </>
          ),
        ],
        ["Used", ({ usedMs }) => formatAgo(usedMs)],
        [
          "",
          ({ id, name, isOwn }) =>
            isOwn ? (
              "this browser"
            ) : (
              <RevokeButton action="session/end" id={id} subject={name} onDone={request.retry} />
            ),
        ],
      ]}
    />
  );
}

interface RevokeButtonProps {
  readonly action: string;
  readonly id: string;
  readonly subject: string;
  readonly onDone: () => void;
}

/** A button that revokes a token or session. Revocation cannot be undone, so it requires a second click to confirm. */
function RevokeButton({ action, id, subject, onDone }: RevokeButtonProps) {
  const [isConfirming, setConfirming] = useState(false);
  const revoke = async () => {
    try {
      await submitAction(action, { id });
      showToast(`Revoked: ${subject}.`);
      onDone();
    } catch (error) {
      showToast(error instanceof ApiError ? formatFailure(error) : String(error));
    }
  };
  return (
    <button
      type="button"
      class="link"
      aria-label={`Revoke: ${subject}`}
      onBlur={() => setConfirming(false)}
      onClick={() => (isConfirming ? revoke() : setConfirming(true))}
    >
      {isConfirming ? "Really revoke?" : "Revoke"}
    </button>
  );
}

type AuditResponse = z.output<typeof auditSchema>;
type AuditRecord = AuditResponse["records"][number];

/** Shows the audit log of completed and attempted changes, newest first. */
function AuditLog() {
  const [before, setBefore] = useState(0);
  const { response, ...request } = useResponse(`audit ${before}`, (signal) =>
    createFetcher<AuditResponse>(`/people/audit${before === 0 ? "" : `?before=${before}`}`)(signal),
  );
  return (
    <Table
      title="Audit log"
      emptyText="No entries yet."
      rows={response?.records ?? request}
      columns={[
        ["Time", ({ time }) => formatTime(Date.parse(time), now.value, true)],
        ["Name", ({ by, via }) => by || ROLE_LABELS.anonymous + (via === "shell" ? ` (${via})` : "")],
        ["From", ({ from }) => from],
        ["Action", (record) => <AuditAction record={record} />],
      ]}
    >
      <p class="flow">
        {before !== 0 && (
          <button type="button" class="button" onClick={() => setBefore(0)}>
            Newest
          </button>
        )}
        {response !== undefined && response.before !== 0 && (
          <button type="button" class="button" onClick={() => setBefore(response.before)}>
            Older
          </button>
        )}
      </p>
    </Table>
  );
}

/** Describes an audited action: "silence hosts cn[001-004], forMs 7200000, why new firmware". */
function AuditAction({ record: { action, asked: parameters, rejected } }: { record: AuditRecord }) {
  const entries = Object.entries(parameters ?? {}).filter(([, value]) => value !== "" && value !== false);
  const formattedParameters = entries.map(
    ([name, value]) => `${name} ${typeof value === "object" ? JSON.stringify(value) : value}`,
  );
  return (
    <>
      <b>{action.slice(1)}</b> {formattedParameters.join(", ")}
      {rejected !== undefined && <p data-tone="critical">rejected: {rejected}</p>}
    </>
  );
}

const formatAgo = (timeMs: number) => `${formatAge(now.value - timeMs)} ago`;
