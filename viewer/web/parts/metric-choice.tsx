/** Selects the page's metric; metrics are listed by group. */
import { groupBy } from "../../../core/model/util/group-by.js";
import type { MetricChoice as Metric } from "../../api/responses.js";
import { overview } from "../data/live.js";
import { choose } from "../frame/address.js";

export function MetricChoice({ metric }: { metric: string }) {
  const metrics = overview.value?.metrics ?? [];
  const groups = groupBy(metrics, ({ groups: [group = "other"] }: Metric) => group);
  return (
    <select
      aria-label="Metric"
      data-testid="metric"
      value={metric}
      onChange={(event) => choose({ metric: event.currentTarget.value })}
    >
      {!metrics.some(({ name }) => name === metric) && <option value={metric}>{metric}</option>}
      {[...groups].map(([group, choices]) => (
        <optgroup key={group} label={group}>
          {choices.map(({ name, title }) => (
            <option key={name} value={name} title={title}>
              {name}
            </option>
          ))}
        </optgroup>
      ))}
    </select>
  );
}
