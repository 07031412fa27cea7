/** Who is signed in, at the right end of the header. */

import { useComputed } from "@preact/signals";
import type { Role } from "../../../core/model/people/people.js";
import { connected, isClosed, overview } from "../data/live.js";
import { canSignIn, fetchMe, may, me, signOut } from "../data/me.js";
import { useRequest } from "../data/use-request.js";
import { later, say } from "../text/say.js";
import { address, linkHere, linkTo } from "./address.js";
import { showDone } from "./done.jsx";

export const ROLE_WORDS: Readonly<Record<Role, string>> = {
  anonymous: later("not signed in"),
  user: later("cluster user"),
  operator: later("operator"),
  admin: later("administrator"),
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
        {say("Sign in")}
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
          <b>{name}</b> <span class="quiet">{say(ROLE_WORDS[role])}</span>
        </p>
        {may("run") && <a href={linkTo("/run")}>{say("Run a command")}</a>}
        <a href={linkTo("/people")}>{may("people") ? say("Tokens, sessions, audit log") : say("Tokens")}</a>
        {(via === "session" || signOutUrl !== undefined) && (
          <button
            type="button"
            class="link"
            onClick={() => signOut().catch((error) => showDone(String(error.message)))}
          >
            {say("Sign out")}
          </button>
        )}
      </div>
    </>
  );
}
