import { useEffect, useRef, useState } from "preact/hooks";
import { formatFailure } from "../../data/actions.js";
import { ApiError, post } from "../../data/api.js";
import { canKeepDevice, keepDevice } from "../../data/keep-device.js";
import { loadMe, me, reloadForNewUser } from "../../data/me.js";
import { address, BASE, getParameter, linkTo, navigate } from "../../frame/address.js";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import { buildMungeCommand } from "../../text/commands.js";
import "../../forms/form.css";
import "./sign-in.css";

/** Whether another site opened this page. Its link may be meant to sign the visitor in as somebody else. */
const IS_LINKED = document.documentElement.hasAttribute("data-linked");

/** Signs users in using any method that the collector offers, then redirects them to the page they came from. */
export function SignInPage() {
  const { name = "", signInMethods = [], mungeUid } = me.value ?? {};
  const { code, error, isBusy, signIn } = useSignIn();
  const isKnown = me.value !== undefined;
  const previousName = useRef<string | undefined>(undefined);
  useEffect(() => {
    // The user has signed in here, or through a link in another tab.
    if (previousName.current !== undefined && name !== "" && name !== previousName.current) {
      navigate(getReturnUrl(), false);
      sessionStorage.removeItem(RETURN_URL_KEY);
    }
    if (isKnown) previousName.current = name;
  }, [name, isKnown]);
  useEffect(() => {
    addEventListener("focus", loadMe);
    return () => removeEventListener("focus", loadMe);
  }, []);
  const back = getParameter("back");
  useEffect(() => {
    if (back !== undefined) sessionStorage.setItem(RETURN_URL_KEY, back);
  }, [back]);
  if (!isKnown && code === "") return <Pending />;
  // The link signs the user in automatically.
  if (code !== "" && name === "" && !IS_LINKED) return <p class="empty quiet">Please wait</p>;
  const has = (method: (typeof signInMethods)[number]) => signInMethods.includes(method);
  return (
    <article class="sign-in" data-testid="sign-in">
      <h1>Sign in</h1>
      {error !== "" && (
        <p role="alert" data-tone="critical">
          {error}
        </p>
      )}
      {!isSecureContext && (
        <p data-tone="warning">
          Signing in is not possible at this address, because others on the network could read everything. Use HTTPS or
          an SSH tunnel.
        </p>
      )}
      {code !== "" && name !== "" && (
        <p>
          You are signed in as {name}.{" "}
          <button type="button" class="button" disabled={isBusy} onClick={() => signIn("link", { code })}>
            Sign in with the link instead
          </button>
        </p>
      )}
      {code !== "" && name === "" && (
        <section>
          <p>Another site has opened this sign-in link. Use it only if it was created for you.</p>
          <p>
            <button type="button" class="main" disabled={isBusy} onClick={() => signIn("link", { code })}>
              Sign in with the link
            </button>
          </p>
        </section>
      )}
      {code === "" && name !== "" && (
        <p>
          You are signed in as {name}. <a href={getReturnUrl()}>Continue</a>
        </p>
      )}
      {has("password") && isSecureContext && (
        <PasswordForm isBusy={isBusy} onSubmit={(fields, keeps) => signIn("password", fields, keeps)} />
      )}
      {mungeUid !== undefined && (
        <section>
          <h2>From a login node</h2>
          <p>Run this on a login node, and open the link that it prints:</p>
          <Copyable
            text={buildMungeCommand(mungeUid, location.origin, `${location.origin}${BASE}api/v1`)}
            label="From a login node"
          />
        </section>
      )}
      {has("link") && (
        <section>
          <h2>As an administrator</h2>
          <p>Run this on the collector's machine, and open the link that it prints:</p>
          <Copyable text="grate sign-in" label="As an administrator" />
          <p class="quiet">
            You will then be redirected automatically. Add <code>--keep</code> to keep this device signed in for 30
            days.
          </p>
        </section>
      )}
      {signInMethods.length > 0 && signInMethods.every((method) => method === "proxy") && name === "" && (
        <p>Your site signs users in before they reach Grate. Open Grate at your site's usual address.</p>
      )}
      {isKnown && signInMethods.length === 0 && (
        <p>Nobody can sign in here: the viewer cannot reach the collector's control port.</p>
      )}
    </article>
  );
}

/**
 * Manages the sign-in state. `code` comes from the link that opened the page; it is "" if the link had no code or the
 * code has been used.
 */
function useSignIn() {
  const [code, setCode] = useState(() => location.hash.slice(1));
  const [error, setError] = useState("");
  const [isBusy, setBusy] = useState(false);
  const signIn = async (method: string, fields: object, keeps = getParameter("keep") !== undefined) => {
    setBusy(true);
    setError("");
    try {
      await post(`/sign-in/${method}`, fields);
      await reloadForNewUser();
      if (keeps && canKeepDevice()) await keepDevice();
    } catch (failure) {
      setError(failure instanceof ApiError ? formatFailure(failure) : String(failure));
    }
    setCode("");
    setBusy(false);
  };
  useEffect(() => {
    const linkCode = location.hash.slice(1);
    if (linkCode === "") return;
    // The code is a secret, so keep it out of the browser history and off the screen.
    history.replaceState(null, "", location.pathname + location.search);
    setCode(linkCode);
    // A user who is already signed in, or was sent by another site, must confirm first, because the link may belong to
    // someone else.
    void loadMe().then(() => {
      if (!me.peek()?.name && !IS_LINKED) void signIn("link", { code: linkCode });
    });
  }, [address.value]);
  return { code, error, isBusy, signIn };
}

/**
 * Storage key for the URL to return to after signing in. The URL is stored because a sign-in link opened in the same
 * tab does not include it.
 */
const RETURN_URL_KEY = "grate-back";

/**
 * Returns the URL to redirect to after signing in. Only pages on this site are accepted, because anyone can craft the
 * parameter.
 */
function getReturnUrl(): string {
  const home = new URL(linkTo("/"), location.origin);
  const back = getParameter("back") ?? sessionStorage.getItem(RETURN_URL_KEY) ?? "";
  const url = URL.canParse(back, home) ? new URL(back, home) : home;
  return url.origin === home.origin && url.pathname.startsWith(BASE) ? url.href : home.href;
}

interface PasswordProps {
  readonly isBusy: boolean;
  readonly onSubmit: (fields: { readonly name: string; readonly password: string }, keeps: boolean) => void;
}

function PasswordForm({ isBusy, onSubmit }: PasswordProps) {
  return (
    <form
      class="fields"
      onSubmit={(event) => {
        event.preventDefault();
        const fields = new FormData(event.currentTarget);
        const name = String(fields.get("name")).trim();
        onSubmit({ name, password: String(fields.get("password")) }, fields.has("keep"));
      }}
    >
      <p>Use your cluster account:</p>
      <label>
        Name <input name="name" type="text" autocomplete="username" autocapitalize="none" spellcheck={false} required />
      </label>
      <label>
        Password <input name="password" type="password" autocomplete="current-password" required />
      </label>
      <label class="keep">
        <input name="keep" type="checkbox" />
        <span>
          Keep this device signed in <span class="quiet">for 30 days (operators and admins)</span>
        </span>
      </label>
      <button type="submit" class="main" disabled={isBusy}>
        {isBusy ? "Please wait" : "Sign in"}
      </button>
    </form>
  );
}
