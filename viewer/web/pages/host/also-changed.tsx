/** "Also changed: 14:12 fan_speed 8,600 → 0 rpm" beside the metric that fires. */
import { formatValue } from "../../../../core/chart/units.js";
import type { HostAnswer } from "../../../api/responses.js";
import { getDifference } from "../../data/api.js";
import { useAnswer } from "../../data/use-response.js";
import { linkHere } from "../../frame/address.js";
import { formatTime } from "../../time/format.js";
import { view } from "../../time/time.js";
import type { ChartAlert } from "./chart-alerts.js";

const SHOWN_MAX = 4;
/** What changed this long before or after the alert began may be related to it. */
const NEAR_MS = 30 * 60_000;

export function AlsoChanged({ host, alert }: { readonly host: HostAnswer; readonly alert: ChartAlert }) {
  const place = { cluster: host.cluster, host: host.facts.name };
  const span = { fromMs: alert.activeAtMs - NEAR_MS, toMs: alert.activeAtMs + NEAR_MS };
  const { answer } = useAnswer(JSON.stringify([place, span]), (signal) => getDifference(place, span, signal));
  const changes = answer?.changes.filter(({ metric, also }) => ![metric, ...also].includes(alert.metric));
  if (changes === undefined || changes.length === 0) return null;
  return (
    <section class="also-changed" data-testid="also-changed">
      <h3>Also changed</h3>
      <ul>
        {changes.slice(0, SHOWN_MAX).map(({ metric, sinceMs, before, during, units }) => (
          <li key={`${metric} ${sinceMs}`}>
            <span class="quiet">{formatTime(sinceMs, view.value.toMs)}</span>{" "}
            <a href={linkHere({ metric })}>{metric}</a> {formatValue(before, units)} → {formatValue(during, units)}
          </li>
        ))}
      </ul>
    </section>
  );
}
