import type { ClusterColumns } from "../../../api/responses.js";
import { overview } from "../../data/live.js";
import { linkToHost } from "../../frame/address.js";
import { LinesRow } from "../../parts/lines-row.jsx";
import { MetricChoice } from "../../parts/metric-choice.jsx";
import { plural } from "../../text/numbers.js";
import { type Comparison, type FiringState, LINES_MAX } from "./use-comparison.js";

export interface ComparisonProps {
  readonly cluster: ClusterColumns;
  readonly metric: string;
  readonly units: string;
  readonly hosts: readonly string[];
  readonly comparison: Comparison;
  readonly firing: FiringState;
}

const HEIGHT_PX = 256;
const BANDS_ONLY_PX = 120;

const BANDS = [
  { label: "middle half", look: "half" },
  { label: "lowest to highest", look: "all" },
] as const;

/** Plots the selected hosts as lines, over bands that show the value range of the other hosts. */
export function CommonChart({ cluster, metric, units, hosts, comparison, firing: { limits, tones } }: ComparisonProps) {
  const { steps, lines, bands, queries, error, retry } = comparison;
  const othersLabel = comparison.others < cluster.hosts.length ? "others" : "all hosts";
  const rest = comparison.hosts.size - lines.length;
  const bandLabel = hosts.length <= LINES_MAX || rest === 0 ? othersLabel : plural(rest, "more host");
  const title = overview.value?.metrics.find(({ name }) => name === metric)?.title;
  return (
    <LinesRow
      kind="common"
      name={metric}
      title={<MetricChoice metric={metric} />}
      detail={
        <>
          {title !== metric && title}
          {BANDS.map(({ label, look }) => (
            <span key={look} class="band-key">
              <i class="key" data-look={look} /> {bandLabel}: {label}
            </span>
          ))}
        </>
      }
      heightPx={hosts.length > 0 ? HEIGHT_PX : BANDS_ONLY_PX}
      getHref={(host) => linkToHost(cluster.name, host)}
      lines={lines}
      bands={bands}
      queries={queries}
      steps={steps}
      units={units}
      error={error}
      retry={retry}
      limits={limits}
      tones={tones}
    />
  );
}
