import { formatValue } from "../../../../core/chart/units.js";
import type { NearestToLimit, TriggerInfo } from "../../../../core/model/alerts/trigger-info.js";
import type { HostAlert, TriggersResponse } from "../../../api/responses.js";

interface Measure {
  readonly text: string;
  /** The unit to display for a computed value, since a computed value has no declared unit. */
  readonly units?: string;
}

/** Human-readable descriptions of what the built-in triggers monitor. */
const MEASURES: Readonly<Record<string, Measure>> = {
  "load-too-high": { text: "load over 5 minutes" },
  "memory-almost-used-up": { text: "memory in use", units: "%" },
  swapping: { text: "swap space in use", units: "%" },
  "disk-almost-full": { text: "fullest disk" },
  "cpu-too-hot": { text: "hottest core" },
};

interface Props {
  readonly triggers: TriggersResponse | undefined;
  readonly alerts: readonly HostAlert[];
}

/** Shows each trigger as a bar that indicates what it monitors and how close the value is to the limit. */
export function TriggerBars({ triggers, alerts }: Props) {
  const firing = new Set(alerts.filter(({ state }) => state !== "pending").map(({ trigger }) => trigger));
  const bars = (triggers?.triggers ?? []).flatMap((trigger) => {
    const { name, nearest } = trigger;
    return nearest === undefined ? [] : [{ trigger, nearest, isFiring: firing.has(name) }];
  });
  const rank = ({ isFiring, nearest }: (typeof bars)[number]) => (isFiring ? 2 : Number(nearest.share >= 1));
  bars.sort((a, b) => rank(b) - rank(a));
  return (
    <ul class="trigger-bars" aria-label="Triggers" data-testid="trigger-bars">
      {bars.map((bar) => (
        <TriggerBar key={bar.trigger.name} {...bar} />
      ))}
    </ul>
  );
}

interface BarProps {
  readonly trigger: TriggerInfo;
  readonly nearest: NearestToLimit;
  readonly isFiring: boolean;
}

function TriggerBar({ trigger: { name }, nearest, isFiring }: BarProps) {
  const { value, limit, share, measure } = nearest;
  const builtIn = Object.hasOwn(MEASURES, name) ? MEASURES[name] : undefined;
  const units = builtIn?.units ?? nearest.units;
  return (
    <li
      data-testid="trigger-bar"
      data-trigger={name}
      data-tone={isFiring ? "critical" : share >= 1 ? "warning" : "good"}
    >
      <b>{name}</b>
      <b class={isFiring ? "tone" : ""}>{formatValue(value, units)}</b>
      <span class="bar" aria-hidden="true">
        <i style={{ width: `${Math.round(Math.min(1, share) * 1_000) / 10}%` }} />
      </span>
      <span class="quiet">{builtIn === undefined ? measure : builtIn.text}</span>
      <span class="quiet">limit {formatValue(limit, units)}</span>
    </li>
  );
}
