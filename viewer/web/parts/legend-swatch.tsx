import type { Colour, Shape } from "../../chart/strips.js";

/** A legend swatch: a sample of the colour and line style, shown before a name. */
export function LegendSwatch({ colour, shape }: { colour: Colour; shape?: Shape }) {
  return <i class="key" data-shape={shape} style={getSeriesStyle(colour)} />;
}

/** Returns a style that applies a series colour to an element and its children. */
export function getSeriesStyle(colour: Colour) {
  return { "--colour": `var(--series-${colour})` };
}
