import { groupBy } from "../../../core/model/util/group-by.js";
import type { MetricChoice as Metric } from "../../api/responses.js";
import { overview } from "../data/live.js";
import { setParameters } from "../frame/address.js";

/** A drop-down that selects the page's metric. Metrics are listed by group. */
export function MetricChoice({ metric }: { metric: string }) {
  const metrics = overview.value?.metrics ?? [];
  const groups = groupBy(metrics, ({ groups: [group = "other"] }: Metric) => group);
  return (
    <select
      aria-label="Metric"
      data-testid="metric"
      value={metric}
      onChange={(event) => setParameters({ metric: event.currentTarget.value })}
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
