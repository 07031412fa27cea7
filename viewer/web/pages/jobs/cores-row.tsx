/** Allocated and used cores: the gap between them is waste. */
import { useMemo } from "preact/hooks";
import { formatValue } from "../../../../core/chart/units.js";
import type { Steps } from "../../../api/chart.js";
import { metricColumns } from "../../../chart/strip-query.js";
import type { Strip } from "../../../chart/strips.js";
import { withEarlier } from "../../data/earlier.js";
import { useEarlierTotals } from "../../data/use-cluster-strips.js";
import { useClusterTotals } from "../../data/use-steps.js";
import { Key } from "../../parts/key.jsx";
import { StripRow, valueAt } from "../../parts/strip-row.jsx";
import { coresStrip } from "./cores-strip.js";
import { shareText } from "./job-text.js";

const HEIGHT_PX = 64;

export function CoresRow({ cluster }: { cluster: string }) {
  const { data, error, retry } = useClusterTotals(cluster);
  const earlier = useEarlierTotals(cluster);
  const strip = useMemo(() => {
    const now = data && coresStrip(metricColumns(data.results[0]?.series ?? []));
    return now && withEarlier(now, data, earlier, coresStrip);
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

/** "93 % used, allocated 100 %, idle 434" */
function Reading({ strip, steps }: { strip: Strip; steps: Steps | undefined }) {
  const [used, idle, allocated, before] = strip.layers.map((layer) => valueAt(layer, steps));
  const part = (value: number | undefined) => (value === undefined || !strip.whole ? undefined : value / strip.whole);
  return (
    <>
      <p class="reading-value" data-testid="reading">
        {shareText(part(used))} <small>used</small>
      </p>
      <p class="flow legend">
        <span>
          <Key colour={0} shape="line" /> allocated <b>{shareText(part(allocated))}</b>
        </span>
        <span>
          <Key colour={2} /> idle{" "}
          <b>{formatValue(idle === undefined || used === undefined ? undefined : Math.round(idle - used), "")}</b>
        </span>
        {before !== undefined && (
          <span>
            <Key colour={7} shape="most" /> before <b>{shareText(part(before))}</b>
          </span>
        )}
      </p>
    </>
  );
}
