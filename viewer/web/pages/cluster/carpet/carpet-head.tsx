import { formatValue } from "../../../../../core/chart/units.js";
import { getParameter, setParameters } from "../../../frame/address.js";
import { MetricChoice } from "../../../parts/metric-choice.jsx";
import { Select } from "../../../parts/select.jsx";
import { formatCount, plural } from "../../../text/numbers.js";
import { formatAge } from "../../../time/format.js";
import { SORTS } from "./blocks.js";
import { formatSelectedTime } from "./reading.js";
import { type Carpet, parseSort } from "./use-carpet.js";

const SORT_TITLES = {
  rack: "by rack",
  name: "by name",
  value: "by value",
  similarity: "by similarity",
};

/** The carpet's header: the metric and sort order selectors, and the legend. */
export function CarpetHead({ metric, carpet }: { metric: string; carpet: Carpet | undefined }) {
  return (
    <div class="row carpet-head">
      <div class="row-name flow carpet-choices">
        <MetricChoice metric={metric} />
        <Select
          label="Order"
          testId="sort"
          value={parseSort(getParameter("sort"))}
          options={SORTS.map((sort) => [sort, SORT_TITLES[sort]])}
          onChoose={(sort) => setParameters({ sort: sort === "rack" ? undefined : sort })}
        />
      </div>
      <div class="flow carpet-legend">{carpet !== undefined && <Legend carpet={carpet} />}</div>
      <h2 class="reading">
        <AllHostsTitle />
      </h2>
    </div>
  );
}

/**
 * The heading above the host cells, which includes the selected time. This is a separate component because it
 * re-renders as the cursor moves.
 */
export function AllHostsTitle() {
  return <>All hosts {formatSelectedTime()}</>;
}

function Legend({ carpet }: { carpet: Carpet }) {
  const { scale, units, cores, layout, history, hasPlannedDowntime: hasAway, jobs, missingJobs } = carpet;
  const counts = new Set(cores.filter((count) => count !== null));
  const [coreCount = 0] = counts;
  const perCore = counts.size === 1 ? plural(coreCount, "core") : "all cores";
  const maxLabel = scale.isPerCore ? perCore : formatValue(scale.max, units);
  const limit = scale.isPerCore ? "overloaded" : `over ${formatValue(scale.limit, units)}`;
  const lines =
    layout.hostsPerLine === 1
      ? "One line per host"
      : `One line per ${formatCount(layout.hostsPerLine)} hosts, showing the highest value`;
  const marks = [
    ["beyond", scale.limit !== undefined && limit],
    ["idle", scale.isPerCore && jobs.length > 0 && "allocated but idle"],
    ["down", "down"],
    ["away", hasAway && "planned downtime"],
  ] as const;
  return (
    <>
      <span>
        {lines}
        {history !== undefined && `, one column per ${formatAge(history.stepMs)}`}
      </span>
      <span class="ramp-legend">
        {scale.min === 0 ? "0" : formatValue(scale.min, units)} <i class="ramp" /> {maxLabel}
      </span>
      {marks.map(
        ([look, text]) =>
          text !== false && (
            <span key={look}>
              <i class="key" data-look={look} /> {text}
            </span>
          ),
      )}
      {missingJobs !== "" && <span data-testid="missing-jobs">{missingJobs}</span>}
    </>
  );
}
