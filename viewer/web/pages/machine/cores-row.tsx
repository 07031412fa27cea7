/** Each core on its own line: one busy core of eight is only 12 % of the total, which is easily overlooked. */
import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { type MetricColumn, newestOf } from "../../../../core/chart/column.js";
import { formatValue } from "../../../../core/chart/units.js";
import type { Steps } from "../../../api/chart.js";
import type { MetricColumns } from "../../../chart/strips.js";
import { valueAt } from "../../parts/strip-row.jsx";
import { formatCount } from "../../text/numbers.js";
import { past, Row } from "../../time/columns.jsx";
import { isLive, view } from "../../time/time.js";
import { coreCells } from "./core-cells.js";

/** Names in gmond's mod_multicpu and our sensor. */
const OF_CORE = /^multicpu_idle(\d+)$/;

const ROW_PX_MAX = 12;
const HEIGHT_PX_MAX = 192;
/** Lower rows have no room for numbers. */
const TEXT_PX = 10;

interface Core extends MetricColumn {
  readonly number: number;
}

interface Props {
  readonly columns: MetricColumns;
  readonly steps: Steps | undefined;
  /** The values may still arrive: leave room for them. */
  readonly isAwaited: boolean;
}

export function CoresRow({ columns, steps, isAwaited }: Props) {
  const cores = useMemo(() => {
    const known = coresIn(columns);
    const count = isAwaited && known.length === 0 ? (newestOf(columns.get("cpu_num")) ?? 0) : 0;
    return count === 0 ? known : Array.from({ length: count }, (_, number): Core => ({ number, values: [] }));
  }, [columns, isAwaited]);
  const { widthPx } = past.value;
  const { fromMs, toMs } = view.value;
  const rowPx = Math.max(2, Math.min(ROW_PX_MAX, Math.floor(HEIGHT_PX_MAX / Math.max(1, cores.length))));
  const paths = useMemo(() => {
    if (steps === undefined || widthPx === 0) return [];
    const rows = cores.map(({ values, now }) => (isLive.value ? [...values, now ?? null] : values));
    return coreCells(rows, { steps, fromMs, toMs, widthPx, rowPx });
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
      <svg class="cores" width={widthPx} height={heightPx} role="img" aria-label="Use of each core over time">
        {paths.map((path, level) => (
          <path key={level} style={{ fill: `var(--carpet-${level})` }} d={path} />
        ))}
      </svg>
    </Row>
  );
}

/** @returns in the order of their numbers */
function coresIn(columns: MetricColumns): Core[] {
  const used = (idle: number | null | undefined) => (typeof idle === "number" ? 100 - idle : null);
  return [...columns]
    .flatMap(([name, { values, now }]) => {
      const number = OF_CORE.exec(name)?.[1];
      return number === undefined ? [] : [{ number: Number(number), values: values.map(used), now: used(now) }];
    })
    .sort((a, b) => a.number - b.number);
}

interface BarsProps {
  readonly cores: readonly Core[];
  readonly steps: Steps | undefined;
  readonly rowPx: number;
  readonly hasText: boolean;
}

/** Values at the cursor, else now. */
function CoreBars({ cores, steps, rowPx, hasText }: BarsProps) {
  const uses = useMemo(() => computed(() => cores.map((core) => valueAt(core, steps))), [cores, steps]).value;
  return (
    <ul class="core-bars on-desk">
      {uses.map((use, i) => (
        <li key={cores[i]?.number} style={{ height: `${rowPx}px` }}>
          <span class="hidden">Core {formatCount(cores[i]?.number ?? i)}</span>
          <span class="bar" aria-hidden="true">
            <i style={{ width: `${Math.round(use ?? 0)}%` }} />
          </span>
          <span class={hasText ? "" : "hidden"}>{formatValue(use && Math.round(use), "%")}</span>
        </li>
      ))}
    </ul>
  );
}
