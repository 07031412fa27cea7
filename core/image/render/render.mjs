/**
 * Converts SVG on standard input to PNG on standard output; the argument is the number of pixels per px. Plain JavaScript,
 * because it is run without a build.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Resvg } from "@resvg/resvg-js";

const resvg = new Resvg(readFileSync(0, "utf8"), {
  fitTo: { mode: "zoom", value: Number(process.argv[2]) },
  font: {
    loadSystemFonts: false,
    fontFiles: [fileURLToPath(new URL("open-sans.ttf", import.meta.url))],
    defaultFontFamily: "Open Sans",
  },
});
process.stdout.write(resvg.render().asPng());
