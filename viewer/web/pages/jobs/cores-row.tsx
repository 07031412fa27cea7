import { useMemo } from "preact/hooks";
import { formatValue } from "../../../../core/chart/units.js";
import type { Steps } from "../../../api/chart.js";
import { indexByMetric } from "../../../chart/strip-query.js";
import type { Strip } from "../../../chart/strips.js";
import { withEarlierPeriod } from "../../data/earlier.js";
import { useEarlierTotals } from "../../data/use-cluster-strips.js";
import { useClusterTotals } from "../../data/use-steps.js";
import { LegendSwatch } from "../../parts/legend-swatch.jsx";
import { getReadingValue, StripRow } from "../../parts/strip-row.jsx";
import { buildCoresStrip } from "./cores-strip.js";
import { formatFraction } from "./job-text.js";

const HEIGHT_PX = 64;

/** Charts allocated and used cores. The gap between them represents wasted capacity. */
export function CoresRow({ cluster }: { cluster: string }) {
  const { data, error, retry } = useClusterTotals(cluster);
  const earlier = useEarlierTotals(cluster);
  const strip = useMemo(() => {
    const now = data && buildCoresStrip(indexByMetric(data.results[0]?.series ?? []));
    return now && withEarlierPeriod(now, data, earlier, buildCoresStrip);
  }, [data, earlier]);
  if (data !== undefined && strip === undefined) return null;
  return (
    <StripRow
      kind="cores"
      title="Cores"
      name={`${cluster} Cores`}
      detail={strip?.whole === undefined ? "" : `of ${formatValue(strip.whole, "")}`}
      units=""
      heightPx={HEIGHT_PX}
      strip={strip}
      steps={data}
      error={error}
      retry={retry}
      reading={strip !== undefined && <Reading strip={strip} steps={data} />}
    />
  );
}

/** Shows the values at the cursor: "93 % used, allocated 100 %, idle 434". */
function Reading({ strip, steps }: { strip: Strip; steps: Steps | undefined }) {
  const [used, idle, allocated, before] = strip.layers.map((layer) => getReadingValue(layer, steps));
  const toShare = (value: number | undefined) =>
    value === undefined || !strip.whole ? undefined : value / strip.whole;
  return (
    <>
      <p class="reading-value" data-testid="reading">
        {formatFraction(toShare(used))} <small>used</small>
      </p>
      <p class="flow legend">
        <span>
          <LegendSwatch colour={0} shape="line" /> allocated <b>{formatFraction(toShare(allocated))}</b>
        </span>
        <span>
          <LegendSwatch colour={2} /> idle{" "}
          <b>{formatValue(idle === undefined || used === undefined ? undefined : Math.round(idle - used), "")}</b>
        </span>
        {before !== undefined && (
          <span>
            <LegendSwatch colour={7} shape="most" /> before <b>{formatFraction(toShare(before))}</b>
          </span>
        )}
      </p>
    </>
  );
}
