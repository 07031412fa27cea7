/** Alerts that can wait, all in one line. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { groupBy } from "../../../core/model/util/group-by.js";
import { formatCount } from "../text/numbers.js";

type Alerts = readonly { readonly trigger: string }[];

/** @param isCut there may be more @returns "3 non-urgent alerts: disk-filling-up (2), swap-in-use" */
export function quietText(alerts: Alerts, isCut = false): string {
  const triggers = [...groupBy(alerts, ({ trigger }) => trigger)];
  const names = triggers.map(([name, { length }]) =>
    length > 1 && triggers.length > 1 ? `${name} (${length})` : name,
  );
  const count = isCut ? `${alerts.length}+` : formatCount(alerts.length);
  return `${count} non-urgent ${alerts.length === 1 ? "alert" : "alerts"}: ${names.join(", ")}`;
}

interface Props {
  readonly alerts: Alerts;
  /** Unfolds the line, for example because the address names one of its alerts. */
  readonly isWanted?: boolean;
  /** Only rendered while the line is unfolded, so that their keys and requests are inactive until then. */
  readonly children: ComponentChildren;
}

export function QuietAlerts({ alerts, isWanted = false, children }: Props) {
  const [isOpen, setOpen] = useState(isWanted);
  useEffect(() => setOpen((was) => was || isWanted), [isWanted]);
  if (alerts.length === 0) return null;
  return (
    <details class="quiet-alerts" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary class="quiet cut" data-testid="quiet-alerts">
        {quietText(alerts)}
      </summary>
      {isOpen && children}
    </details>
  );
}
