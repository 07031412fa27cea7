/** Tests the loader's small helper functions, with one table each. */
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { formatEffectiveYaml } from "../../../core/config/effective.js";
import { listKnownKeys, toJsonSchema } from "../../../core/config/json-schema.js";
import { loadConfigFiles } from "../../../core/config/load.js";
import { SourceText, toSourceOffset } from "../../../core/config/located.js";
import { parseYaml } from "../../../core/config/parse-yaml.js";
import { computeEditDistance, findClosest } from "../../../core/config/suggest.js";
import { corpusSchema } from "./corpus-schema.js";

test.each([
  ["", 0, 1, 1],
  ["ab", 1, 1, 2],
  ["ab", 99, 1, 3],
  ["a\nb", 1, 1, 2],
  ["a\nb", 2, 2, 1],
  ["a\n\nb", 2, 2, 1],
  ["a\r\nb", 3, 2, 1],
  ["a\n", 2, 2, 1],
  ["a", -5, 1, 1],
])("the line and column in %j at offset %i are %i:%i", (text, offset, line, column) => {
  expect(new SourceText("f", text).getPosition(offset)).toEqual({ file: "f", line, column });
});

describe("source offsets of scalars", () => {
  /**
   * Each document has a single key, k. Every non-whitespace character of its value must map to its position in the
   * source.
   */
  test.each([
    ["k: a > b"],
    ["k: 'it''s > b'"],
    ['k: "a\\" \\\\ > b"'],
    ["k: |\n  a > b\n    c\n\n  d"],
    ["k: |2-\n    a > b\n  c"],
    ["k: >\n  a\n  b\n\n  c\n    d\n  e"],
    ["k: a\n  b\n\n  c"],
    ["k: 'a\n  b\n\n  c'"],
    ['k: "a\n  b \\\n  c\n\n  d"'],
    ["k:   &x   a > b # comment"],
    ["{ k: a > b }"],
  ])("locates every character of %j", (text) => {
    const { root } = parseYaml(new SourceText("f", text));
    const scalar = root?.kind === "map" ? root.entries.get("k")?.value : undefined;
    if (scalar?.kind !== "scalar" || typeof scalar.value !== "string") throw new Error("the case is no text");
    const { value } = scalar;
    for (let i = 0; i < value.length; i++) {
      if (/\s/.test(value[i] as string)) continue;
      const at = toSourceOffset(scalar, i);
      const written = text[at] === "\\" ? text[at + 1] : text[at];
      expect(written).toBe(value[i]);
    }
    // The end offset must be after the value's last character but still within the scalar.
    const lastChar = toSourceOffset(scalar, value.trimEnd().length - 1);
    const end = toSourceOffset(scalar, value.length);
    expect(end).toBeGreaterThan(lastChar);
    expect(end).toBeLessThanOrEqual(scalar.end);
  });

  test.each([
    ['k: "\\x41!"', 1, 8],
    ['k: "\\u0041!"', 1, 10],
    ['k: "\\U0001F600!"', 2, 14],
    ['k: "\\t\\n!"', 2, 8],
    ['k: "\\x20!"', 1, 8],
    ["k: ''", 0, 4],
    ["k: 5", 3, 3],
    ["k: a b", 1, 4],
  ])("maps the value in %j at index %i to source offset %i", (text, valueOffset, expected) => {
    const { root } = parseYaml(new SourceText("f", text));
    const scalar = root?.kind === "map" ? root.entries.get("k")?.value : undefined;
    if (scalar?.kind !== "scalar") throw new Error("the case is no scalar");
    expect(toSourceOffset(scalar, valueOffset)).toBe(expected);
  });
});

test.each([
  ["", "", 0],
  ["abc", "abc", 0],
  ["abc", "abd", 1],
  ["abc", "acb", 1],
  ["abc", "ab", 1],
  ["kitten", "sitting", 3],
  ["abcdef", "x", 5],
])("edit distance of %j and %j is %i", (a, b, expected) => {
  expect(computeEditDistance(a, b, 5)).toBe(expected);
});

test.each([
  ["adress", "address"],
  ["Every", "every"],
  ["sotrage", "storage"],
  ["to", undefined],
  ["frobnicate", undefined],
])("the name closest to %j is %j", (name, expected) => {
  expect(findClosest(name, ["address", "every", "storage", "type"])).toBe(expected);
});

test.each([
  [["sources", 0], { sources: [{ type: "file" }] }, ["type", "path"]],
  [["sources", 0], { sources: [{ type: "tcp" }] }, ["type", "address"]],
  [["sources", 0], { sources: [{}] }, ["type", "path", "address"]],
  [["receivers", "ops"], { receivers: { ops: {} } }, ["to", "password", "token"]],
  [["nowhere"], {}, []],
])("lists the valid keys at %j", (path, value, expected) => {
  expect(listKnownKeys(toJsonSchema(corpusSchema), value, path)).toEqual(expected);
});

describe("the effective configuration", () => {
  const text = [
    "name: smtp://me:hunter2@mail:25",
    "every: 90s",
    "storage: { file: { path: a } }",
    "receivers: { ops: { to: x, token: abc, password: { file: /etc/p } } }",
    "triggers: [{ name: a, when: x > 1 }]",
  ].join("\n");
  const encode = (written: string) => new TextEncoder().encode(written);
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  const load = (written: string) =>
    loadConfigFiles("g", corpusSchema, { files: { read: () => encode(written), list } });
  const loaded = load(text);
  const printed = formatEffectiveYaml(loaded.written, loaded.config, toJsonSchema(corpusSchema));

  test("includes the defaults in the file's notation, and omits secrets", () => {
    expect(parse(printed)).toEqual({
      name: "smtp://me:***@mail:25",
      every: "90s",
      level: "info",
      listen: "127.0.0.1:8661",
      people: [],
      sources: [],
      storage: { file: { path: "a", sync: "1s" } },
      receivers: { ops: { to: "x", token: "***", password: { file: "/etc/p" } } },
      triggers: [{ name: "a", when: "x > 1", for: "1m" }],
      "trigger-files": [],
      limit: 65_536,
    });
    expect(printed).not.toMatch(/hunter2|abc/);
  });

  test("yields the same configuration when loaded again", () => {
    const original = load("name: n\nevery: 1h30m");
    const reloaded = load(formatEffectiveYaml(original.written, original.config, toJsonSchema(corpusSchema)));
    expect(reloaded.config).toEqual(original.config);
  });
});
