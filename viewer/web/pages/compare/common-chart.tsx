/** The chosen hosts as lines, over the range of values of the others. */
import type { ClusterColumns } from "../../../api/responses.js";
import { overview } from "../../data/live.js";
import { linkToHost } from "../../frame/address.js";
import { LinesRow } from "../../parts/lines-row.jsx";
import { MetricChoice } from "../../parts/metric-choice.jsx";
import { plural } from "../../text/numbers.js";
import { type Comparison, type Firing, LINES_MAX } from "./use-comparison.js";

export interface ComparedProps {
  readonly cluster: ClusterColumns;
  readonly metric: string;
  readonly units: string;
  readonly hosts: readonly string[];
  readonly comparison: Comparison;
  readonly firing: Firing;
}

const HEIGHT_PX = 256;
const ALONE_PX = 120;

const BANDS = [
  { label: "middle half", look: "half" },
  { label: "lowest to highest", look: "all" },
] as const;

export function CommonChart({ cluster, metric, units, hosts, comparison, firing: { limits, tones } }: ComparedProps) {
  const { steps, lines, bands, queries, error, retry } = comparison;
  const around = comparison.others < cluster.hosts.length ? "others" : "all hosts";
  const rest = comparison.hosts.size - lines.length;
  const who = hosts.length <= LINES_MAX || rest === 0 ? around : plural(rest, "more host");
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
              <i class="key" data-look={look} /> {who}: {label}
            </span>
          ))}
        </>
      }
      heightPx={hosts.length > 0 ? HEIGHT_PX : ALONE_PX}
      hrefOf={(host) => linkToHost(cluster.name, host)}
      {...{ lines, bands, queries, steps, units, error, retry, limits, tones }}
    />
  );
}
