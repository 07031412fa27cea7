import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { COLOURS, type Colours } from "../../../../viewer/http/images/colours.js";

const css = readFileSync(join(import.meta.dirname, "../../../../viewer/web/styles/tokens.css"), "utf8");

test("images use the same colours as the pages", () => {
  const flattenColours = ({ series, ...others }: Colours) => [
    ...Object.entries(others),
    ...Object.entries(series).map(([number, colour]) => [`series-${number}`, colour]),
  ];
  const dark = Object.fromEntries(flattenColours(COLOURS.dark));
  for (const [name = "", light] of flattenColours(COLOURS.light)) {
    expect(css).toContain(`--${name}: light-dark(${light}, ${dark[name]});`);
  }
});
