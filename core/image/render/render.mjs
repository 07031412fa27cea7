/**
 * Converts SVG on standard input to PNG on standard output. The argument is the scale factor, in output pixels per SVG
 * pixel. This is plain JavaScript because it runs without a build step.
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
