import { UNSPECIFIED } from "../../../../core/model/hosts/host.js";
import type { HostResponse } from "../../../api/responses.js";
import { isFact } from "../../data/host-columns.js";
import { formatFact, listShortFacts } from "../../parts/short-facts.js";
import { formatExact } from "../../time/format.js";

/** Shows facts about the host as a summary line that expands to the full list. */
export function Facts({ host }: { host: HostResponse | undefined }) {
  return (
    <details class="facts" data-testid="facts">
      <summary>
        <span class="facts-title">Facts</span>
        <span class="facts-line">{host === undefined ? "" : listShortFacts(host).join(" · ")}</span>
      </summary>
      {host !== undefined && <AllFacts host={host} />}
    </details>
  );
}

function AllFacts({ host: { facts, metrics } }: { host: HostResponse }) {
  const basicFacts = [
    ["Full name", facts.name],
    ["Address", facts.ip],
    ["Location", facts.location],
    ["Tags", facts.tags],
    ["Agent started", facts.startedS > 0 ? formatExact(facts.startedS * 1_000) : ""],
  ] as const;
  const factMetrics = metrics.filter(isFact).sort((a, b) => a.title.localeCompare(b.title, "en"));
  return (
    <dl>
      {basicFacts.map(([label, text]) =>
        text === "" || text === UNSPECIFIED ? null : (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{text}</dd>
          </div>
        ),
      )}
      {factMetrics.map((metric) => (
        <div key={metric.name} data-testid="fact" data-metric={metric.name} title={metric.description || undefined}>
          <dt>{metric.title}</dt>
          <dd>{formatFact(metric)}</dd>
        </div>
      ))}
    </dl>
  );
}
