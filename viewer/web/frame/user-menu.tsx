import { useComputed } from "@preact/signals";
import type { Role } from "../../../core/model/people/people.js";
import { canKeepDevice, keepDevice } from "../data/keep-device.js";
import { connected, isSignInRequired, overview } from "../data/live.js";
import { canSignIn, fetchMe, hasPermission, me, signOut } from "../data/me.js";
import { useRequest } from "../data/use-request.js";
import { address, linkTo, linkToCurrentPage } from "./address.js";
import { showToast } from "./toast.jsx";

export const ROLE_LABELS: Readonly<Record<Role, string>> = {
  anonymous: "not signed in",
  user: "cluster user",
  operator: "operator",
  admin: "administrator",
};

/** Builds a link to the sign-in page. After signing in, the user returns to the current page and any open form. */
export function linkToSignIn(): string {
  return linkTo("/sign-in", { back: linkToCurrentPage({}) });
}

/** Shows the signed-in user and their menu, or a sign-in link, at the right end of the header. */
export function UserMenu() {
  // The user is loaded after the overview so as not to delay the first render.
  const isReady = useComputed(() => isSignInRequired.value || (overview.value !== undefined && connected.value)).value;
  useRequest(isReady ? "me" : undefined, fetchMe);
  const user = me.value;
  if (canSignIn() && address.value.path[0] !== "sign-in") {
    return (
      <a class="user" href={linkToSignIn()}>
        Sign in
      </a>
    );
  }
  if (user === undefined || user.name === "") return null;
  const { name, role, via, signOutUrl } = user;
  return (
    <>
      <button type="button" class="link user cut" popovertarget="user-menu" data-testid="user">
        {name}
      </button>
      {/* Changing the key closes the menu when the URL changes. */}
      <div key={JSON.stringify(address.value)} id="user-menu" class="popup" popover="auto">
        <p>
          <b>{name}</b> <span class="quiet">{ROLE_LABELS[role]}</span>
        </p>
        {hasPermission("run") && <a href={linkTo("/run")}>Run a command</a>}
        <a href={linkTo("/people")}>
          {hasPermission("people") ? "Tokens, sessions, audit log" : "Tokens and sessions"}
        </a>
        {canKeepDevice() && (
          <button type="button" class="link" popovertarget="user-menu" onClick={keepDevice}>
            Keep this device signed in
          </button>
        )}
        {(via === "session" || signOutUrl !== undefined) && (
          <button
            type="button"
            class="link"
            onClick={() => signOut().catch((error) => showToast(String(error.message)))}
          >
            Sign out
          </button>
        )}
      </div>
    </>
  );
}
