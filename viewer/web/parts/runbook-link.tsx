import { parseRunbookPath } from "../../../core/model/alerts/runbook.js";
import { linkTo } from "../frame/address.js";

/**
 * Links to an alert's runbook.
 * @param host undefined if the alert affects several hosts
 */
export function RunbookLink({ runbook, host }: { runbook: string; host: string | undefined }) {
  const href = parseRunbookPath(runbook) === undefined ? runbook : linkTo(runbook, { host });
  return <a href={href}>Runbook</a>;
}
