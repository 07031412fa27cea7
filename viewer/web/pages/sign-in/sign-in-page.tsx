/** Signs people in by any method that the collector offers, and leads back to where they came from. */

import { useEffect, useRef, useState } from "preact/hooks";
import { failureText } from "../../data/act.js";
import { ApiError, post } from "../../data/api.js";
import { loadMe, me, personChanged } from "../../data/me.js";
import { address, BASE, go, linkTo, parameter } from "../../frame/address.js";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import { mungeCommand } from "../../text/commands.js";
import "../../forms/form.css";
import "./sign-in.css";

export function SignInPage() {
  const { name = "", signInMethods = [], mungeUid } = me.value ?? {};
  const { code, error, isBusy, signIn } = useSignIn();
  const isKnown = me.value !== undefined;
  const before = useRef<string | undefined>(undefined);
  useEffect(() => {
    // Signed in here, or by a link in another tab.
    if (before.current !== undefined && name !== "" && name !== before.current) {
      go(wayBack(), false);
      sessionStorage.removeItem(BACK);
    }
    if (isKnown) before.current = name;
  }, [name, isKnown]);
  useEffect(() => {
    addEventListener("focus", loadMe);
    return () => removeEventListener("focus", loadMe);
  }, []);
  const back = parameter("back");
  useEffect(() => {
    if (back !== undefined) sessionStorage.setItem(BACK, back);
  }, [back]);
  if (!isKnown && code === "") return <Pending />;
  // The link signs in by itself.
  if (code !== "" && name === "") return <p class="empty quiet">Please wait</p>;
  const has = (method: (typeof signInMethods)[number]) => signInMethods.includes(method);
  return (
    <article class="sign-in" data-testid="sign-in">
      <h1>Sign in</h1>
      {error !== "" && (
        <p role="alert" data-tone="critical">
          {error}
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
      {code === "" && name !== "" && (
        <p>
          You are signed in as {name}. <a href={wayBack()}>Continue</a>
        </p>
      )}
      {has("password") && <PasswordForm isBusy={isBusy} onSubmit={(fields) => signIn("password", fields)} />}
      {mungeUid !== undefined && (
        <section>
          <h2>From a login node</h2>
          <p>Run this there, and open the link that it prints:</p>
          <Copyable
            text={mungeCommand(mungeUid, location.origin, `${location.origin}${BASE}api/v1`)}
            label="From a login node"
          />
        </section>
      )}
      {has("link") && (
        <section>
          <h2>As an administrator</h2>
          <p>Run this where the collector runs, and open the link that it prints:</p>
          <Copyable text="grate sign-in" label="As an administrator" />
          <p class="quiet">This page then continues automatically.</p>
        </section>
      )}
      {signInMethods.length > 0 && signInMethods.every((method) => method === "proxy") && name === "" && (
        <p>Your site signs people in before they reach these pages. Open them at the site's usual address.</p>
      )}
      {isKnown && signInMethods.length === 0 && (
        <p>Nobody can sign in here: the viewer cannot reach the collector's control port.</p>
      )}
    </article>
  );
}

/** @returns with the code of the link that opened the page, until it has been used; "" if there is none */
function useSignIn() {
  const [code, setCode] = useState(() => location.hash.slice(1));
  const [error, setError] = useState("");
  const [isBusy, setBusy] = useState(false);
  const signIn = async (method: string, fields: object) => {
    setBusy(true);
    setError("");
    try {
      await post(`/sign-in/${method}`, fields);
      await personChanged();
    } catch (failure) {
      setError(failure instanceof ApiError ? failureText(failure) : String(failure));
    }
    setCode("");
    setBusy(false);
  };
  useEffect(() => {
    const given = location.hash.slice(1);
    if (given === "") return;
    // It is a secret: it belongs neither in the history nor on the screen.
    history.replaceState(null, "", location.pathname + location.search);
    setCode(given);
    // Somebody who is already signed in is asked first: the link may belong to another person.
    void loadMe().then(() => {
      if (!me.peek()?.name) void signIn("link", { code: given });
    });
  }, [address.value]);
  return { code, error, isBusy, signIn };
}

/** Where people came from. A link that signs them in may open in the same tab, and does not contain it. */
const BACK = "grate-back";

/** Only leads to pages of this site, because anybody can write such an address. */
function wayBack(): string {
  const home = new URL(linkTo("/"), location.origin);
  const back = parameter("back") ?? sessionStorage.getItem(BACK) ?? "";
  const url = URL.canParse(back, home) ? new URL(back, home) : home;
  return url.origin === home.origin && url.pathname.startsWith(BASE) ? url.href : home.href;
}

interface PasswordProps {
  readonly isBusy: boolean;
  readonly onSubmit: (fields: { readonly name: string; readonly password: string }) => void;
}

function PasswordForm({ isBusy, onSubmit }: PasswordProps) {
  if (!isSecureContext) {
    return (
      <p data-tone="warning">Signing in with a password needs HTTPS: otherwise others on the network could read it.</p>
    );
  }
  return (
    <form
      class="fields"
      onSubmit={(event) => {
        event.preventDefault();
        const fields = new FormData(event.currentTarget);
        onSubmit({ name: String(fields.get("name")).trim(), password: String(fields.get("password")) });
      }}
    >
      <p>With your account on the cluster:</p>
      <label>
        Name <input name="name" type="text" autocomplete="username" spellcheck={false} required />
      </label>
      <label>
        Password <input name="password" type="password" autocomplete="current-password" required />
      </label>
      <button type="submit" class="main" disabled={isBusy}>
        {isBusy ? "Please wait" : "Sign in"}
      </button>
    </form>
  );
}
