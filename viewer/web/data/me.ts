/**
 * The current user. The collector authorises every change; the UI only uses the user's permissions to decide which
 * actions to offer.
 */
import { signal } from "@preact/signals";
import type { Me } from "../../../core/control-port/people-response.js";
import type { Permission } from "../../../core/model/people/people.js";
import { getMe, post } from "./api.js";
import { refresh, resyncCount } from "./live.js";

/** The current user; undefined until loaded. The UI offers no actions until then. */
export const me = signal<Me | undefined>(undefined);

/**
 * Fetches the current user and updates `me`.
 * @throws ApiError
 */
export async function fetchMe(signal = new AbortController().signal): Promise<void> {
  me.value = await getMe(signal);
}

/** Like `fetchMe`, but keeps the previous value if the request fails. */
export const loadMe = (): Promise<void> => fetchMe().catch(() => {});

/** Whether the current user has the given permission. */
export function hasPermission(permission: Permission): boolean {
  return me.value?.permissions.includes(permission) ?? false;
}

/** Whether the user is not signed in but could sign in. */
export function canSignIn(): boolean {
  return me.value?.name === "" && me.value.signInMethods.length > 0;
}

/** Reloads everything, because what the pages show depends on who is signed in. */
export async function reloadForNewUser(): Promise<void> {
  await refresh();
  await loadMe();
  resyncCount.value++;
}

/**
 * Signs the user out, then goes to the sign-out URL if there is one, or reloads the data.
 * @throws ApiError
 */
export async function signOut(): Promise<void> {
  const url = me.peek()?.signOutUrl;
  await post("/sign-out", {});
  if (url === undefined) await reloadForNewUser();
  else location.assign(url);
}
