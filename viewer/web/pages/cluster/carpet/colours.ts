/** Derives the colours of the carpet and its cells from the page's design tokens. */
import { useEffect, useState } from "preact/hooks";
import { BLANK, CODE_COUNT, DOWN, IDLE, LEVELS, LOWEST_LEVEL, OVER_LIMIT, PLANNED_DOWN, UNKNOWN } from "./codes.js";
import type { Palette } from "./paint.js";

type Colour = readonly [red: number, green: number, blue: number];

export interface Colours extends Palette {
  /** Cell background colours; "" for states that use a pattern. */
  readonly css: readonly string[];
  /** The text colour for each background. */
  readonly ink: readonly string[];
}

const RAMP = ["--carpet-0", "--carpet-1", "--carpet-2", "--carpet-3", "--carpet-4"];

/**
 * Builds the carpet's colours from the page's design tokens.
 * @param getToken returns the value of a custom property: "#eef1f4", or "#fff" in minified pages
 */
export function createColours(getToken: (name: string) => string): Colours {
  const readColour = (name: string): Colour => {
    const digits = getToken(name).trim().slice(1);
    const bits = Number.parseInt(digits.length === 3 ? digits.replace(/./g, "$&$&") : digits, 16);
    return [(bits >> 16) & 255, (bits >> 8) & 255, bits & 255];
  };
  const ramp = RAMP.map(readColour);
  const solid = new Uint32Array(CODE_COUNT);
  const marks = new Uint32Array(CODE_COUNT);
  const css = new Array<string>(CODE_COUNT).fill("");
  const ink = new Array<string>(CODE_COUNT).fill("");
  const paint = (code: number, shade: Colour, text: string) => {
    solid[code] = toPixel(shade);
    css[code] = `rgb(${shade.join(" ")})`;
    ink[code] = text;
  };
  for (let i = 0; i < LEVELS; i++) {
    paint(LOWEST_LEVEL + i, interpolate(ramp, i / (LEVELS - 1)), "var(--on-carpet)");
  }
  paint(IDLE, readColour("--idle"), "var(--on-idle)");
  paint(OVER_LIMIT, readColour("--warning-mark"), "#000");
  solid[DOWN] = toPixel(readColour("--critical-soft"));
  marks[DOWN] = toPixel(readColour("--critical-mark"));
  solid[PLANNED_DOWN] = toPixel(readColour("--low"));
  marks[PLANNED_DOWN] = toPixel(readColour("--strong"));
  solid[UNKNOWN] = toPixel(readColour("--surface"));
  marks[UNKNOWN] = toPixel(readColour("--strong"));
  solid[BLANK] = 0;
  return { solid, marks, css, ink };
}

function interpolate(ramp: readonly Colour[], fraction: number): Colour {
  const position = fraction * (ramp.length - 1);
  const [low, high] = [ramp[Math.floor(position)], ramp[Math.ceil(position)]];
  const mix = (i: 0 | 1 | 2) => Math.round((low?.[i] ?? 0) + ((high?.[i] ?? 0) - (low?.[i] ?? 0)) * (position % 1));
  return [mix(0), mix(1), mix(2)];
}

/** Packs a colour as ABGR, the byte order of canvas pixels on little-endian machines. */
function toPixel([red, green, blue]: Colour): number {
  return ((255 << 24) | (blue << 16) | (green << 8) | red) >>> 0;
}

/** Returns the carpet's colours, which change when the user switches between light and dark mode. */
export function useColours(): Colours {
  const read = () => {
    const style = getComputedStyle(document.documentElement);
    return createColours((name) => style.getPropertyValue(name));
  };
  const [colours, setColours] = useState(read);
  useEffect(() => {
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const onChange = () => setColours(read());
    scheme.addEventListener("change", onChange);
    return () => scheme.removeEventListener("change", onChange);
  }, []);
  return colours;
}
