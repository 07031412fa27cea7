/** Who is using the pages. The collector checks every change itself: pages only offer what it would accept. */
import { signal } from "@preact/signals";
import type { Me } from "../../../core/control-port/people-response.js";
import type { Permission } from "../../../core/model/people/people.js";
import { getMe, post } from "./api.js";
import { missed, refresh } from "./live.js";

/** undefined while unknown: nothing can be changed from the pages then. */
export const me = signal<Me | undefined>(undefined);

/** @throws ApiError */
export async function fetchMe(signal = new AbortController().signal): Promise<void> {
  me.value = await getMe(signal);
}

/** Keeps the previous answer if the request fails. */
export const loadMe = (): Promise<void> => fetchMe().catch(() => {});

export function may(permission: Permission): boolean {
  return me.value?.permissions.includes(permission) ?? false;
}

/** Whether the reader is not signed in, but could be. */
export function canSignIn(): boolean {
  return me.value?.name === "" && me.value.signInMethods.length > 0;
}

/** Reloads everything: what the pages show depends on who is signed in. */
export async function personChanged(): Promise<void> {
  await refresh();
  await loadMe();
  missed.value++;
}

/** @throws ApiError */
export async function signOut(): Promise<void> {
  const url = me.peek()?.signOutUrl;
  await post("/sign-out", {});
  if (url === undefined) await personChanged();
  else location.assign(url);
}
