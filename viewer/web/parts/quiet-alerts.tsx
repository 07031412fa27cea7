/** Shows all non-urgent alerts on a single line. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { groupBy } from "../../../core/model/util/group-by.js";
import { formatCount } from "../text/numbers.js";

type Alerts = readonly { readonly trigger: string }[];

/**
 * Summarises non-urgent alerts: "3 non-urgent alerts: disk-filling-up (2), swap-in-use".
 * @param isTruncated whether there may be additional alerts
 */
export function formatQuietAlerts(alerts: Alerts, isTruncated = false): string {
  const triggers = [...groupBy(alerts, ({ trigger }) => trigger)];
  const names = triggers.map(([name, { length }]) =>
    length > 1 && triggers.length > 1 ? `${name} (${length})` : name,
  );
  const count = isTruncated ? `${alerts.length}+` : formatCount(alerts.length);
  return `${count} non-urgent ${alerts.length === 1 ? "alert" : "alerts"}: ${names.join(", ")}`;
}

interface Props {
  readonly alerts: Alerts;
  /** Whether to expand the line, for example because the URL refers to one of its alerts. */
  readonly shouldOpen?: boolean;
  /**
   * The alert details. They are rendered only while the line is expanded, so their shortcuts and requests stay inactive
   * until then.
   */
  readonly children: ComponentChildren;
}

/** Collapses non-urgent alerts into one line that can be expanded. */
export function QuietAlerts({ alerts, shouldOpen = false, children }: Props) {
  const [isOpen, setOpen] = useState(shouldOpen);
  useEffect(() => setOpen((wasOpen) => wasOpen || shouldOpen), [shouldOpen]);
  if (alerts.length === 0) return null;
  return (
    <details class="quiet-alerts" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary class="quiet cut" data-testid="quiet-alerts">
        {formatQuietAlerts(alerts)}
      </summary>
      {isOpen && children}
    </details>
  );
}
