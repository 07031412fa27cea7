/** The page colours, duplicated here because images have no style sheet. */
import type { Colour } from "../../chart/strips.js";

export type Theme = "light" | "dark";

export interface Colours {
  readonly surface: string;
  readonly text: string;
  readonly quiet: string;
  readonly line: string;
  /** Series colours by number. */
  readonly series: Readonly<Record<Colour, string>>;
}

export const COLOURS: Readonly<Record<Theme, Colours>> = {
  light: {
    surface: "#ffffff",
    text: "#18212b",
    quiet: "#566270",
    line: "#e1e6ec",
    series: ["#18212b", "#2b86a3", "#7a5fd0", "#2c9560", "#c04b8e", "#4767d6", "#86861f", "#6b7785", "#0f8f83"],
  },
  dark: {
    surface: "#171d25",
    text: "#e6ebf0",
    quiet: "#9aa7b5",
    line: "#2a333f",
    series: ["#e6ebf0", "#55b3cf", "#a58ff0", "#6cc595", "#e08dbd", "#7e9bf2", "#c0bd62", "#8795a4", "#4fd0c0"],
  },
};
