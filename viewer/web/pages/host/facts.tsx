/** Facts about the host: a summary line that unfolds to the full list. */
import { UNSPECIFIED } from "../../../../core/model/hosts/host.js";
import type { HostAnswer } from "../../../api/responses.js";
import { isFact } from "../../data/host-columns.js";
import { factText, shortFacts } from "../../parts/short-facts.js";
import { formatExact } from "../../time/format.js";

export function Facts({ host }: { host: HostAnswer | undefined }) {
  return (
    <details class="facts" data-testid="facts">
      <summary>
        <span class="facts-title">Facts</span>
        <span class="facts-line">{host === undefined ? "" : shortFacts(host).join(" · ")}</span>
      </summary>
      {host !== undefined && <AllFacts host={host} />}
    </details>
  );
}

function AllFacts({ host: { facts, metrics } }: { host: HostAnswer }) {
  const listed = [
    ["Full name", facts.name],
    ["Address", facts.ip],
    ["Location", facts.location],
    ["Tags", facts.tags],
    ["Agent started", facts.startedS > 0 ? formatExact(facts.startedS * 1_000) : ""],
  ] as const;
  const known = metrics.filter(isFact).sort((a, b) => a.title.localeCompare(b.title, "en"));
  return (
    <dl>
      {listed.map(([label, text]) =>
        text === "" || text === UNSPECIFIED ? null : (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{text}</dd>
          </div>
        ),
      )}
      {known.map((metric) => (
        <div key={metric.name} data-testid="fact" data-metric={metric.name} title={metric.description || undefined}>
          <dt>{metric.title}</dt>
          <dd>{factText(metric)}</dd>
        </div>
      ))}
    </dl>
  );
}
