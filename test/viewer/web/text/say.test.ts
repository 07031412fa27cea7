import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { SUMMARY_TEXTS } from "../../../../core/difference/summary.js";
import { commonPlace } from "../../../../core/model/alerts/common-place.js";
import { DISK_FULL_TEXTS } from "../../../../core/model/alerts/disk-full.js";
import { DISAGREEMENT_TEXTS } from "../../../../core/model/jobs/disagreements.js";
import { IDLE_REASONS, MEASURES } from "../../../../core/model/jobs/idle.js";
import { triggersSchema } from "../../../../triggers/config.js";
import { ALWAYS_ON, PACKS } from "../../../../triggers/definition/built-in.js";
import { Suppression } from "../../../../triggers/policy/suppression.js";
import { AlertStates } from "../../../../triggers/state/alert-states.js";
import { STRIPS } from "../../../../viewer/chart/strips.js";
import { RUSSIAN, RUSSIAN_RECEIVED } from "../../../../viewer/web/text/ru.js";
import { language, say, sayCount, sayReceived, speak } from "../../../../viewer/web/text/say.js";
import { PRESETS } from "../../../../viewer/web/time/range.js";
import { makeFired } from "../../../support/alerts.js";

const WEB = join(import.meta.dirname, "../../../../viewer/web");
const STRING = '"((?:[^"\\\\]|\\\\.)*)"';
const SAID = new RegExp(`\\b(?:say|later)\\(\\s*${STRING}`, "g");
const COUNTED = new RegExp(`\\bsayCount\\([^"]*?${STRING},\\s*${STRING}`, "g");

const sources = readdirSync(WEB, { recursive: true, encoding: "utf8" })
  .filter((file) => /\.tsx?$/.test(file) && !file.endsWith("say.ts"))
  .map((file) => readFileSync(join(WEB, file), "utf8"))
  .join("\n");
const textOf = (literal = "") => JSON.parse(`"${literal}"`) as string;
const said = new Set([
  ...[...sources.matchAll(SAID)].map(([, literal]) => textOf(literal)),
  ...STRIPS.flatMap(({ title, parts }) => [title, ...parts.map(({ label }) => label)]),
  ...Object.values(DISAGREEMENT_TEXTS).map(({ advice }) => advice),
  ...Object.values(IDLE_REASONS).flatMap(({ summary, advice }) => (advice === "" ? [summary] : [summary, advice])),
  ...Object.values(MEASURES),
  ...Object.values(SUMMARY_TEXTS),
  ...Object.values(DISK_FULL_TEXTS),
  ...PRESETS.map(({ label }) => label),
]);
const counted = new Set([
  ...[...sources.matchAll(COUNTED)].map(([, , literal]) => textOf(literal)),
  ...Object.values(DISAGREEMENT_TEXTS).map(({ many }) => many),
]);
const bracesIn = (text: string) => [...text.matchAll(/\{\w+\}/g)].map(([name]) => name).sort();

describe("the Russian catalogue", () => {
  test("has every text of the pages, and no other", () => {
    expect([...said, ...counted].filter((text) => RUSSIAN[text] === undefined)).toEqual([]);
    expect(Object.keys(RUSSIAN).filter((text) => !said.has(text) && !counted.has(text))).toEqual([]);
  });

  test("has three forms for counted texts, if they differ, and for no others", () => {
    expect([...said].filter((text) => !counted.has(text) && /[[\]|]/.test(RUSSIAN[text] ?? ""))).toEqual([]);
    const plain = [...counted].filter((text) => !/\[[^|[\]]*\|[^|[\]]*\|[^|[\]]*\]/.test(RUSSIAN[text] ?? ""));
    expect(plain).toEqual([
      "{count} more",
      "{count} handled",
      "{count} about Grate itself",
      "{source} does not answer, so its nodes cannot be compared with Ganglia's hosts",
    ]);
  });

  test("has the same names in braces", () => {
    for (const [text, russian] of [...Object.entries(RUSSIAN), ...Object.entries(RUSSIAN_RECEIVED)]) {
      for (const form of ["$1", "$2", "$3"]) {
        const said = russian.replace(/\[([^|]*)\|([^|]*)\|([^|]*)\]/g, form);
        expect([text, bracesIn(said)]).toEqual([text, bracesIn(text)]);
      }
    }
  });
});

test("the list of keyboard shortcuts has every key of the pages, and no other", () => {
  const read = (file: string) => readFileSync(join(WEB, file), "utf8");
  const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, key = ""]) => key);
  const names: Record<string, string> = { ArrowLeft: "←", ArrowRight: "→", Escape: "Esc" };
  const used = [
    "Ctrl K",
    ...all(read("frame/keys.ts"), /case "(?!g")(.+)":/g).map((key) => names[key] ?? key),
    ...all(read("frame/keys.ts"), / (\w): "\//g).map((key) => `g ${key}`),
    ...all(sources, /(?:data-key=|\bkey: |1\]?: )"([a-z])"/g),
  ];
  const listed = all(read("frame/shortcuts.tsx"), /\["(.+)", later/g).flatMap((keys) => keys.split(", "));
  expect(new Set(listed)).toEqual(new Set(used));
});

describe("texts", () => {
  vi.stubGlobal("document", { documentElement: { lang: "" } });
  afterEach(() => speak("en"));

  test("contain names from the network unchanged", () => {
    expect(say("There is no {what}, {other}", { what: "$& {what}" })).toBe("There is no $& {what}, {other}");
  });

  test.each([
    ["en", 1, "1 source is failing:"],
    ["en", 1_200, "1,200 sources are failing:"],
    ["ru", 1, "1 источник не отвечает:"],
    ["ru", 3, "3 источника не отвечают:"],
    ["ru", 11, "11 источников не отвечают:"],
  ] as const)("%s: %s", async (wanted, count, expected) => {
    await speak(wanted);
    expect(language.value).toBe(wanted);
    expect(sayCount(count, "{count} source is failing:", "{count} sources are failing:")).toBe(expected);
  });

  const inRack = (count: number, rack = "r4") =>
    Array.from({ length: count }, (_, i) => ({ cluster: "khab", host: `cn${i + 1}`, rack }));
  const suppression = new Suppression({
    inhibitions: [],
    isMeasuredElsewhere: () => false,
    maintenance: [],
    despiteAbsence: new Set(),
    isPlanned: (_, host) => (host === "cn1" ? "new memory" : undefined),
  });
  const builtIn = triggersSchema.parse([...ALWAYS_ON, ...PACKS.cluster].map(({ name }) => ({ name })));
  const descriptions = builtIn.flatMap(
    ({ description }) => description?.fill({ labels: { reason: "fan" }, value: 0.05 }) ?? [],
  );

  test.each([
    ["стойка r4, узлов 3: cn[1-3]", commonPlace(inRack(3))],
    ["узлов 11, из них в стойке r4 — 10: cn[1-10],x", commonPlace([...inRack(10), { host: "x" }])],
    ["узлов 2: a: b,x", commonPlace([{ host: "a: b" }, { host: "x" }])],
    ["cn1 (тревог: 2)", commonPlace([...inRack(1), ...inRack(1)])],
    ["кластер khab", commonPlace([{ cluster: "khab" }])],
    ["источник lab", commonPlace([{ source: "lab" }])],
    [
      "плановое отключение: new memory",
      suppression.at(new AlertStates(), 0).decisionOn(makeFired({ labels: inRack(1)[0] ?? {} })),
    ],
    ["cpu_temp = 85 Celsius", "cpu_temp = 85 Celsius"],
  ])("of the collector are translated: %s", async (expected, text) => {
    expect(sayReceived(text)).toBe(text);
    await speak("ru");
    expect(sayReceived(text)).toBe(expected);
  });

  test("of built-in triggers are translated", async () => {
    await speak("ru");
    expect(descriptions.filter((text) => sayReceived(text) === text)).toEqual([]);
    expect(descriptions.length).toBeGreaterThan(5);
  });
});
