/** Links to the page that explains what to do about an alert. */
import { runbookName } from "../../../core/model/alerts/runbook.js";
import { linkTo } from "../frame/address.js";

/** @param host undefined if the alert is about several */
export function RunbookLink({ runbook, host }: { runbook: string; host: string | undefined }) {
  const href = runbookName(runbook) === undefined ? runbook : linkTo(runbook, { host });
  return <a href={href}>Runbook</a>;
}
