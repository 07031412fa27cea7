/** Ends an acknowledgement, whenever it was made. Only people who may acknowledge see it. */
import { useState } from "preact/hooks";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { act, failureText } from "../data/act.js";
import { ApiError } from "../data/api.js";
import { may } from "../data/me.js";
import { showDone } from "../frame/done.jsx";

export function Withdraw({ status: { id, acknowledgement } }: { readonly status: IncidentStatus }) {
  // It cannot be undone, and a live update can move it under the pointer.
  const [isAsking, setAsking] = useState(false);
  if (acknowledgement === undefined || !may("acknowledge")) return null;
  const withdraw = async () => {
    try {
      await act("acknowledge/end", { incident: id, acknowledgedMs: acknowledgement.atMs });
      showDone("Withdrawn: reminders are sent again.");
    } catch (error) {
      showDone(error instanceof ApiError ? failureText(error) : String(error));
    }
  };
  return (
    <button
      type="button"
      class="link"
      onClick={isAsking ? withdraw : () => setAsking(true)}
      onBlur={() => setAsking(false)}
    >
      {isAsking ? "Really withdraw?" : "Withdraw"}
    </button>
  );
}
