import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import {
  BLANK,
  CODE_COUNT,
  DOWN,
  LOWEST_LEVEL,
  OVER_LIMIT,
  PLANNED_DOWN,
} from "../../../../../viewer/web/pages/cluster/carpet/codes.js";
import { createColours } from "../../../../../viewer/web/pages/cluster/carpet/colours.js";
import { computeLayout } from "../../../../../viewer/web/pages/cluster/carpet/layout.js";
import { mapPixelsToSteps, paintBand } from "../../../../../viewer/web/pages/cluster/carpet/paint.js";

const history = { startMs: 0, stepMs: 10, count: 4, values: [], silent: [], isComplete: true };

test("each pixel shows the nearest step, and pixels after the last step show current values", () => {
  expect([...mapPixelsToSteps(history, { fromMs: 0, toMs: 40 }, 8, true)]).toEqual([0, 1, 1, 2, 2, 3, 3, 4]);
  // A past range has no current values, and nothing is known before the first step.
  expect([...mapPixelsToSteps(history, { fromMs: -40, toMs: 40 }, 8, false)]).toEqual([5, 5, 0, 0, 1, 2, 3, 5]);
});

describe("pixels", () => {
  // In this fake palette, each code's colour equals the code, and its mark colour equals the code plus 1,000.
  const solid = Uint32Array.from({ length: CODE_COUNT }, (_, code) => code);
  const marks = solid.map((code) => (code === DOWN || code === PLANNED_DOWN ? code + 1_000 : 0));
  const availableSpace = { gridPx: 252, heightPx: 8 };
  const columns = Uint16Array.from([0, 0, 0, 1, 1, 1]);
  const toRows = (codes: readonly number[], hosts: number) => {
    const layout = computeLayout(
      [{ rack: undefined, hosts: Array.from({ length: hosts }, (_, i) => i) }],
      availableSpace,
      20,
    );
    const pixels = new Uint32Array(6 * 8);
    const { bands, hostsPerLine } = layout;
    const options = {
      codes: Uint8Array.from(codes),
      width: 2,
      columns,
      hostsPerLine,
      palette: { solid, marks },
      density: 1,
    };
    for (const band of bands) paintBand(pixels, band, options);
    return Array.from({ length: 8 }, (_, y) => [...pixels.slice(y * 6, y * 6 + 6)]);
  };

  test("paints each host on its own lines", () => {
    const rows = toRows([LOWEST_LEVEL, OVER_LIMIT, BLANK, LOWEST_LEVEL], 2);
    expect(rows[0]).toEqual([LOWEST_LEVEL, LOWEST_LEVEL, LOWEST_LEVEL, OVER_LIMIT, OVER_LIMIT, OVER_LIMIT]);
    expect(rows[3]).toEqual(rows[0]);
    expect(rows[4]).toEqual([BLANK, BLANK, BLANK, LOWEST_LEVEL, LOWEST_LEVEL, LOWEST_LEVEL]);
  });

  test("the stripes for down and away hosts are distinguishable without colour", () => {
    const isMark = (rows: number[][]) => rows.slice(0, 6).map((row) => row.map((pixel) => pixel > 1_000));
    const down = isMark(toRows([DOWN, DOWN], 1));
    const away = isMark(toRows([PLANNED_DOWN, PLANNED_DOWN], 1));
    for (const rows of [down, away]) expect(new Set(rows.flat())).toEqual(new Set([true, false]));
    expect(down).not.toEqual(away);
  });

  test("a line shared by several hosts shows the worst state among them", () => {
    const hosts = 16;
    const codes = Array.from({ length: hosts * 2 }, (_, i) => (i === 7 * 2 ? DOWN : LOWEST_LEVEL));
    const rows = toRows(codes, hosts);
    expect(rows[3]?.slice(0, 3).every((pixel) => pixel % 1_000 === DOWN)).toBe(true);
    expect(rows[3]?.slice(3)).toEqual([LOWEST_LEVEL, LOWEST_LEVEL, LOWEST_LEVEL]);
  });
});

test("numbers on cells are readable in light and dark mode", () => {
  const css = readFileSync(join(import.meta.dirname, "../../../../../viewer/web/styles/tokens.css"), "utf8");
  const computeLuminance = (rgb: readonly number[]) => {
    const [r = 0, g = 0, b = 0] = rgb.map((byte) =>
      byte / 255 <= 0.04045 ? byte / 255 / 12.92 : ((byte / 255 + 0.055) / 1.055) ** 2.4,
    );
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  for (const theme of [1, 2]) {
    const readColourToken = (name: string) =>
      new RegExp(`${name}: light-dark\\((#\\w{6}), (#\\w{6})\\)`).exec(css)?.[theme] ?? "";
    const colours = createColours(readColourToken);
    for (let code = LOWEST_LEVEL; code <= OVER_LIMIT; code++) {
      const background = computeLuminance((colours.css[code] ?? "").match(/\d+/g)?.map(Number) ?? []);
      const foreground = (colours.ink[code] ?? "")
        .replace(/var\((.+)\)/, (_, name: string) => readColourToken(name))
        .replace("#000", "#000000");
      const text = computeLuminance([...Buffer.from(foreground.slice(1), "hex")]);
      const contrast = (Math.max(background, text) + 0.05) / (Math.min(background, text) + 0.05);
      expect(contrast, `${code} ${colours.css[code]}`).toBeGreaterThan(4.5);
    }
  }
});

test("parses colours in long or short form", () => {
  const [long, short] = ["#ffccff", "#fcf"].map((colour) => createColours(() => colour));
  expect(short).toEqual(long);
  expect(long?.solid[LOWEST_LEVEL]).toBe(0xffffccff);
});
