/** Who is signed in, at the right end of the header. */

import { useComputed } from "@preact/signals";
import type { Role } from "../../../core/model/people/people.js";
import { connected, isClosed, overview } from "../data/live.js";
import { canSignIn, fetchMe, may, me, signOut } from "../data/me.js";
import { useRequest } from "../data/use-request.js";
import { address, linkHere, linkTo } from "./address.js";
import { showDone } from "./done.jsx";

export const ROLE_WORDS: Readonly<Record<Role, string>> = {
  anonymous: "not signed in",
  user: "cluster user",
  operator: "operator",
  admin: "administrator",
};

/** Leads back to the current page and its form after signing in. */
export function signInLink(): string {
  return linkTo("/sign-in", { back: linkHere({}) });
}

export function UserMenu() {
  // Loaded after the overview, so that it does not delay the first rendering.
  const isReady = useComputed(() => isClosed.value || (overview.value !== undefined && connected.value)).value;
  useRequest(isReady ? "me" : undefined, fetchMe);
  const known = me.value;
  if (canSignIn() && address.value.path[0] !== "sign-in") {
    return (
      <a class="user" href={signInLink()}>
        Sign in
      </a>
    );
  }
  if (known === undefined || known.name === "") return null;
  const { name, role, via, signOutUrl } = known;
  return (
    <>
      <button type="button" class="link user cut" popovertarget="user-menu" data-testid="user">
        {name}
      </button>
      {/* The key closes it when the address changes. */}
      <div key={JSON.stringify(address.value)} id="user-menu" class="popup" popover="auto">
        <p>
          <b>{name}</b> <span class="quiet">{ROLE_WORDS[role]}</span>
        </p>
        {may("run") && <a href={linkTo("/run")}>Run a command</a>}
        <a href={linkTo("/people")}>{may("people") ? "Tokens, sessions, audit log" : "Tokens"}</a>
        {(via === "session" || signOutUrl !== undefined) && (
          <button
            type="button"
            class="link"
            onClick={() => signOut().catch((error) => showDone(String(error.message)))}
          >
            Sign out
          </button>
        )}
      </div>
    </>
  );
}
