import { showToast } from "../frame/toast.jsx";
import { post } from "./api.js";
import { hasPermission, me } from "./me.js";

/** Whether the user has a session, and may keep it while it is not used. */
export function canKeepDevice(): boolean {
  return me.value?.via === "session" && hasPermission("acknowledge");
}

/** Keeps this browser signed in for 30 days, and shows the result. Never rejects. */
export function keepDevice(): Promise<void> {
  return post<{ readonly expiresMs: number }>("/do/session/keep", {}).then(
    ({ expiresMs }) => {
      const day = new Date(expiresMs).toLocaleDateString("en-GB", { day: "numeric", month: "long" });
      showToast(`This device stays signed in until ${day}.`);
    },
    (error) => showToast(`This device is not kept signed in: ${error.message}.`),
  );
}
