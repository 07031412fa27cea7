import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { findNewest, type MetricColumn } from "../../../../core/chart/column.js";
import { formatValue } from "../../../../core/chart/units.js";
import type { Steps } from "../../../api/chart.js";
import type { MetricColumns } from "../../../chart/strips.js";
import { getReadingValue } from "../../parts/strip-row.jsx";
import { formatCount } from "../../text/numbers.js";
import { plotArea, Row } from "../../time/columns.jsx";
import { isLive, view } from "../../time/time.js";
import { buildCorePaths } from "./core-cells.js";

/** Matches the per-core metric names used by gmond's mod_multicpu and by our sensor. */
const CORE_METRIC_PATTERN = /^multicpu_idle(\d+)$/;

const ROW_PX_MAX = 12;
const HEIGHT_PX_MAX = 192;
/** Minimum row height needed to show numbers. */
const TEXT_PX = 10;

interface Core extends MetricColumn {
  readonly number: number;
}

interface Props {
  readonly columns: MetricColumns;
  readonly steps: Steps | undefined;
  /** Whether per-core values may still arrive. If so, space is reserved for them. */
  readonly isExpected: boolean;
}

/**
 * Shows each core on its own line, because one busy core out of eight is only 12 % of the total and easily overlooked.
 */
export function CoresRow({ columns, steps, isExpected }: Props) {
  const cores = useMemo(() => {
    const measured = extractCores(columns);
    const count = isExpected && measured.length === 0 ? (findNewest(columns.get("cpu_num")) ?? 0) : 0;
    return count === 0 ? measured : Array.from({ length: count }, (_, number): Core => ({ number, values: [] }));
  }, [columns, isExpected]);
  const { widthPx } = plotArea.value;
  const { fromMs, toMs } = view.value;
  const rowPx = Math.max(2, Math.min(ROW_PX_MAX, Math.floor(HEIGHT_PX_MAX / Math.max(1, cores.length))));
  const paths = useMemo(() => {
    if (steps === undefined || widthPx === 0) return [];
    const rows = cores.map(({ values, now }) => (isLive.value ? [...values, now ?? null] : values));
    return buildCorePaths(rows, { steps, fromMs, toMs, widthPx, rowPx });
  }, [cores, steps, fromMs, toMs, widthPx, rowPx]);
  if (cores.length < 2) return null;
  const heightPx = cores.length * rowPx;
  const hasText = rowPx >= TEXT_PX;
  return (
    <Row
      title="Each core"
      detail="colour: 0 to 100 %"
      heightPx={heightPx}
      testId="cores"
      scale={
        <svg class="scale" width={60} height={heightPx} aria-hidden="true">
          {hasText &&
            cores.map(({ number }, i) => (
              <text key={number} x={54} y={(i + 1) * rowPx - 3}>
                {number}
              </text>
            ))}
        </svg>
      }
      reading={<CoreBars cores={cores} steps={steps} rowPx={rowPx} hasText={hasText} />}
    >
      <svg class="cores" width={widthPx} height={heightPx} role="img" aria-label="Usage of each core over time">
        {paths.map((path, level) => (
          <path key={level} style={{ fill: `var(--carpet-${level})` }} d={path} />
        ))}
      </svg>
    </Row>
  );
}

/** Extracts the usage of each core, sorted by core number. */
function extractCores(columns: MetricColumns): Core[] {
  const toUsage = (idle: number | null | undefined) => (typeof idle === "number" ? 100 - idle : null);
  return [...columns]
    .flatMap(([name, { values, now }]) => {
      const number = CORE_METRIC_PATTERN.exec(name)?.[1];
      return number === undefined ? [] : [{ number: Number(number), values: values.map(toUsage), now: toUsage(now) }];
    })
    .sort((a, b) => a.number - b.number);
}

interface BarsProps {
  readonly cores: readonly Core[];
  readonly steps: Steps | undefined;
  readonly rowPx: number;
  readonly hasText: boolean;
}

/** Shows the values at the cursor, or the current values if there is no cursor. */
function CoreBars({ cores, steps, rowPx, hasText }: BarsProps) {
  const usages = useMemo(() => computed(() => cores.map((core) => getReadingValue(core, steps))), [cores, steps]).value;
  return (
    <ul class="core-bars on-desk">
      {usages.map((usage, i) => (
        <li key={cores[i]?.number} style={{ height: `${rowPx}px` }}>
          <span class="hidden">Core {formatCount(cores[i]?.number ?? i)}</span>
          <span class="bar" aria-hidden="true">
            <i style={{ width: `${Math.round(usage ?? 0)}%` }} />
          </span>
          <span class={hasText ? "" : "hidden"}>{formatValue(usage && Math.round(usage), "%")}</span>
        </li>
      ))}
    </ul>
  );
}
