/** A chart of many lines with their names beside it. */
import { useMemo, useState } from "preact/hooks";
import { formatValue } from "../../../core/chart/units.js";
import type { Steps } from "../../api/chart.js";
import type { Drawing } from "../../chart/draw.js";
import { DRAWN_MAX } from "../../chart/lines.js";
import { bandOf, mostDifferent } from "../../chart/outliers.js";
import { type Layer, plainStrip } from "../../chart/strips.js";
import { formatCount } from "../text/numbers.js";
import { briefHosts } from "../text/shown-hosts.js";
import { px } from "../time/columns.jsx";
import { Key } from "./key.jsx";
import { spread } from "./spread.js";
import { StripRow, type StripRowProps, valueAt } from "./strip-row.jsx";
import "./line-names.css";

type Shared = "title" | "detail" | "kind" | "units" | "steps" | "error" | "retry" | "limits" | "tones" | "queries";

export interface LinesRowProps extends Pick<StripRowProps, Shared> {
  /** For screen readers. */
  readonly name: string;
  /** Their labels must be unique. */
  readonly lines: readonly Layer[];
  readonly bands?: readonly Layer[];
  readonly heightPx: number;
  /** @returns undefined if there is no page for the line */
  readonly hrefOf?: ((label: string) => string | undefined) | undefined;
}

export function LinesRow({ lines, bands, hrefOf, ...row }: LinesRowProps) {
  const { name, units, steps, heightPx, tones } = row;
  const [pointed, point] = useState<string | undefined>(undefined);
  const [drawn, rest] = useMemo(() => mostDifferent(lines, DRAWN_MAX), [lines]);
  const strip = useMemo(() => {
    const behind = rest.length > 0 ? [bandOf("", rest)] : (bands ?? []);
    // The most different line is drawn last, on top of the others.
    return steps && plainStrip(name, units, [...behind, ...drawn.toReversed()]);
  }, [steps, bands, drawn, name, units]);
  return (
    <StripRow
      {...row}
      detail={
        <>
          {row.detail}
          {rest.length > 0 && (
            <span class="drawn-note">
              the {formatCount(drawn.length)} most different of {formatCount(lines.length)} lines, the others as a band
            </span>
          )}
        </>
      }
      strip={strip}
      pointed={pointed}
      beside={(drawing) =>
        steps !== undefined && (
          <LineNames
            lines={drawn}
            count={lines.length}
            {...{ steps, units, heightPx, drawing, tones, hrefOf }}
            onPoint={point}
          />
        )
      }
    />
  );
}

const NAME_PX = 19;

interface LineNamesProps extends Pick<LinesRowProps, "lines" | "units" | "heightPx" | "tones" | "hrefOf"> {
  /** Includes the lines that are not drawn. */
  readonly count: number;
  readonly steps: Steps;
  readonly drawing: Drawing | undefined;
  readonly onPoint: (label: string | undefined) => void;
}

/** Names as many of the first lines as fit, in order of their values at the cursor, each as close to its line as possible. */
function LineNames({ lines, count, steps, units, heightPx, drawing, tones, hrefOf, onPoint }: LineNamesProps) {
  const room = Math.floor(heightPx / NAME_PX);
  const shown = lines
    .slice(0, count > room ? room - 1 : room)
    .map((line) => ({ line, value: valueAt(line, steps) }))
    .sort((a, b) => (b.value ?? Number.NEGATIVE_INFINITY) - (a.value ?? Number.NEGATIVE_INFINITY));
  const wanted = shown.map(({ value }) => (value === undefined || !drawing ? heightPx : drawing.y(value)));
  const tops = spread(wanted, heightPx - (shown.length < count ? NAME_PX : 0), NAME_PX);
  return (
    <ol class="line-names" data-testid="line-names" onPointerLeave={() => onPoint(undefined)}>
      {shown.map(({ line: { label, colour, shape }, value }, i) => (
        <li
          key={label}
          style={{ top: px(tops[i] ?? 0) }}
          data-tone={tones?.get(label)}
          title={label}
          onPointerEnter={() => onPoint(label)}
        >
          <Key colour={colour} shape={shape} /> <Name label={label} href={hrefOf?.(label)} />{" "}
          <b>{formatValue(value, units)}</b>
        </li>
      ))}
      {shown.length < count && (
        <li class="quiet" style={{ top: px(heightPx - NAME_PX) }}>
          and {formatCount(count - shown.length)} more
        </li>
      )}
    </ol>
  );
}

function Name({ label, href }: { label: string; href: string | undefined }) {
  return href === undefined ? (
    <span class="name cut">{label}</span>
  ) : (
    <a class="name cut" href={href}>
      {briefHosts(label)}
    </a>
  );
}
