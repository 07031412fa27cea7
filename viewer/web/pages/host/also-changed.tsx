import { formatValue } from "../../../../core/chart/units.js";
import type { HostResponse } from "../../../api/responses.js";
import { getDifference } from "../../data/api.js";
import { useResponse } from "../../data/use-response.js";
import { linkToCurrentPage } from "../../frame/address.js";
import { formatTime } from "../../time/format.js";
import { view } from "../../time/time.js";
import type { ChartAlert } from "./chart-alerts.js";

const SHOWN_MAX = 4;
/**
 * Maximum time between a change and the start of an alert, in either direction, for the two to be considered related.
 */
const RELATED_WITHIN_MS = 30 * 60_000;

/**
 * Shown beside a firing metric. Lists the other metrics that changed around the same time: "14:12 fan_speed 8,600 → 0
 * rpm".
 */
export function AlsoChanged({ host, alert }: { readonly host: HostResponse; readonly alert: ChartAlert }) {
  const target = { cluster: host.cluster, host: host.facts.name };
  const span = { fromMs: alert.activeAtMs - RELATED_WITHIN_MS, toMs: alert.activeAtMs + RELATED_WITHIN_MS };
  const { response } = useResponse(JSON.stringify([target, span]), (signal) => getDifference(target, span, signal));
  const changes = response?.changes.filter(({ metric, also }) => ![metric, ...also].includes(alert.metric));
  if (changes === undefined || changes.length === 0) return null;
  return (
    <section class="also-changed" data-testid="also-changed">
      <h3>Also changed</h3>
      <ul>
        {changes.slice(0, SHOWN_MAX).map(({ metric, sinceMs, before, during, units }) => (
          <li key={`${metric} ${sinceMs}`}>
            <span class="quiet">{formatTime(sinceMs, view.value.toMs)}</span>{" "}
            <a href={linkToCurrentPage({ metric })}>{metric}</a> {formatValue(before, units)} →{" "}
            {formatValue(during, units)}
          </li>
        ))}
      </ul>
    </section>
  );
}
