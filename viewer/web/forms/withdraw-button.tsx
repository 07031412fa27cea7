import { useState } from "preact/hooks";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { formatFailure, submitAction } from "../data/actions.js";
import { ApiError } from "../data/api.js";
import { hasPermission } from "../data/me.js";
import { showToast } from "../frame/toast.jsx";

/**
 * A button that withdraws an acknowledgement, regardless of its age. It is shown only to users with permission to
 * acknowledge.
 */
export function WithdrawButton({ status: { id, acknowledgement } }: { readonly status: IncidentStatus }) {
  // Require a second click, because withdrawing cannot be undone and a live update can move the button under the
  // pointer.
  const [isConfirming, setConfirming] = useState(false);
  if (acknowledgement === undefined || !hasPermission("acknowledge")) return null;
  const withdraw = async () => {
    try {
      await submitAction("acknowledge/end", { incident: id, acknowledgedMs: acknowledgement.atMs });
      showToast("Withdrawn: reminders will resume.");
    } catch (error) {
      showToast(error instanceof ApiError ? formatFailure(error) : String(error));
    }
  };
  return (
    <button
      type="button"
      class="link"
      onClick={isConfirming ? withdraw : () => setConfirming(true)}
      onBlur={() => setConfirming(false)}
    >
      {isConfirming ? "Really withdraw?" : "Withdraw"}
    </button>
  );
}
