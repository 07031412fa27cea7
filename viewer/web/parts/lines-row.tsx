import { useMemo, useState } from "preact/hooks";
import { formatValue } from "../../../core/chart/units.js";
import type { Steps } from "../../api/chart.js";
import type { Drawing } from "../../chart/draw.js";
import { DRAWN_MAX } from "../../chart/lines.js";
import { createBand, splitByDifference } from "../../chart/outliers.js";
import { createPlainStrip, type Layer } from "../../chart/strips.js";
import { formatCount } from "../text/numbers.js";
import { abbreviateHosts } from "../text/shown-hosts.js";
import { px } from "../time/columns.jsx";
import { LegendSwatch } from "./legend-swatch.jsx";
import { spreadLabels } from "./spread-labels.js";
import { getReadingValue, StripRow, type StripRowProps } from "./strip-row.jsx";
import "./line-names.css";

type SharedProps = "title" | "detail" | "kind" | "units" | "steps" | "error" | "retry" | "limits" | "tones" | "queries";

export interface LinesRowProps extends Pick<StripRowProps, SharedProps> {
  /** The accessible name, for screen readers. */
  readonly name: string;
  /** The lines to draw. Their labels must be unique. */
  readonly lines: readonly Layer[];
  readonly bands?: readonly Layer[];
  readonly heightPx: number;
  /** Returns the link for a line, or undefined if the line has no page. */
  readonly getHref?: ((label: string) => string | undefined) | undefined;
}

/** A multi-line chart with the line names beside it. */
export function LinesRow({ lines, bands, getHref, ...row }: LinesRowProps) {
  const { name, units, steps, heightPx, tones } = row;
  const [hovered, setHovered] = useState<string | undefined>(undefined);
  const [drawn, rest] = useMemo(() => splitByDifference(lines, DRAWN_MAX), [lines]);
  const strip = useMemo(() => {
    const behind = rest.length > 0 ? [createBand("", rest)] : (bands ?? []);
    // The most divergent line is drawn last, on top of the others.
    return steps && createPlainStrip(name, units, [...behind, ...drawn.toReversed()]);
  }, [steps, bands, drawn, name, units]);
  return (
    <StripRow
      {...row}
      detail={
        <>
          {row.detail}
          {rest.length > 0 && (
            <span class="drawn-note">
              the {formatCount(drawn.length)} most different of {formatCount(lines.length)} lines; the rest are shown as
              a band
            </span>
          )}
        </>
      }
      strip={strip}
      pointed={hovered}
      beside={(drawing) =>
        steps !== undefined && (
          <LineNames
            lines={drawn}
            count={lines.length}
            steps={steps}
            units={units}
            heightPx={heightPx}
            drawing={drawing}
            tones={tones}
            getHref={getHref}
            onHover={setHovered}
          />
        )
      }
    />
  );
}

const NAME_PX = 19;

interface LineNamesProps extends Pick<LinesRowProps, "lines" | "units" | "heightPx" | "tones" | "getHref"> {
  /** The total number of lines, including those that are not drawn. */
  readonly count: number;
  readonly steps: Steps;
  readonly drawing: Drawing | undefined;
  readonly onHover: (label: string | undefined) => void;
}

/**
 * Labels as many lines as will fit, starting with the first. The labels are ordered by value at the cursor, and each
 * label is placed as close to its line as possible.
 */
function LineNames({ lines, count, steps, units, heightPx, drawing, tones, getHref, onHover }: LineNamesProps) {
  const capacity = Math.floor(heightPx / NAME_PX);
  const shown = lines
    .slice(0, count > capacity ? capacity - 1 : capacity)
    .map((line) => ({ line, value: getReadingValue(line, steps) }))
    .sort((a, b) => (b.value ?? Number.NEGATIVE_INFINITY) - (a.value ?? Number.NEGATIVE_INFINITY));
  const targetsPx = shown.map(({ value }) => (value === undefined || !drawing ? heightPx : drawing.y(value)));
  const tops = spreadLabels(targetsPx, heightPx - (shown.length < count ? NAME_PX : 0), NAME_PX);
  return (
    <ol class="line-names" data-testid="line-names" onPointerLeave={() => onHover(undefined)}>
      {shown.map(({ line: { label, colour, shape }, value }, i) => (
        <li
          key={label}
          style={{ top: px(tops[i] ?? 0) }}
          data-tone={tones?.get(label)}
          title={label}
          onPointerEnter={() => onHover(label)}
        >
          <LegendSwatch colour={colour} shape={shape} /> <Name label={label} href={getHref?.(label)} />{" "}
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
      {abbreviateHosts(label)}
    </a>
  );
}
