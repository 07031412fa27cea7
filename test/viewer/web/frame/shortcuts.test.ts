import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const WEB = join(import.meta.dirname, "../../../../viewer/web");

const sources = readdirSync(WEB, { recursive: true, encoding: "utf8" })
  .filter((file) => /\.tsx?$/.test(file))
  .map((file) => readFileSync(join(WEB, file), "utf8"))
  .join("\n");

test("the keyboard shortcut list contains exactly the keys that the pages use", () => {
  const read = (file: string) => readFileSync(join(WEB, file), "utf8");
  const findAllKeys = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, key = ""]) => key);
  const names: Record<string, string> = { ArrowLeft: "←", ArrowRight: "→", Escape: "Esc" };
  const used = [
    "Ctrl K",
    ...findAllKeys(read("frame/keys.ts"), /case "(?!g")(.+)":/g).map((key) => names[key] ?? key),
    ...findAllKeys(read("frame/keys.ts"), / (\w): "\//g).map((key) => `g ${key}`),
    ...findAllKeys(sources, /(?:data-key=|\bkey: |1\]?: )"([a-z])"/g),
  ];
  const listed = findAllKeys(read("frame/shortcuts.tsx"), /^ +\["([^"]+)", "/gm).flatMap((keys) => keys.split(", "));
  expect(new Set(listed)).toEqual(new Set(used));
});
