/**
 * Tests the examples in test/fixtures/config: valid files must load, and invalid files must be rejected with the
 * correct position.
 */
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { ConfigError } from "../../../core/base/errors.js";
import { loadConfig } from "../../support/load-config.js";
import { corpusSchema } from "./corpus-schema.js";

const DIRECTORY = "test/fixtures/config/";

/** The file name without .bad.yaml, followed by all problems as "line:column: message". */
const INVALID_EXAMPLES: readonly (readonly [name: string, problems: readonly string[]])[] = [
  ["alias-bomb", ["2:20: more than 200000 values after expanding aliases"]],
  ["alias-circle", ["2:13: nested more than 50 levels deep, or a recursive alias"]],
  ["alias-unknown", ["1:7: the alias *nobody has no preceding anchor"]],
  ["alias-without-name", ['1:7: invalid YAML: a value that begins with * needs quotes: "*"']],
  [
    "backquote",
    [
      "1:7: invalid YAML: a value that begins with this character needs quotes; a metric name with a space is written as '{\"CPU Temp\"} > 70'",
    ],
  ],
  [
    "bad-address",
    ['2:9: "localhost" is not an address, expected an address such as "10.0.0.1:8649", "node1:8649" or "[::1]:8649"'],
  ],
  ["bad-duration", ['2:8: "15 seconds" is not a duration, expected a duration such as "15s", "10m" or "1h30m"']],
  ["bad-name-of-entry", ['3:3: invalid name "o p s", expected a name of at most 64 letters, digits, dots or dashes']],
  ["bad-size", ['2:7: "big" is not a size, expected a size such as "64M", "2G" or 1048576']],
  ["block-mixed-indent", ["4:1: invalid YAML: All mapping items must start at the same column"]],
  ["complex-key", ["2:3: expected a name as the key"]],
  ["core-tag", ["1:13: tags (!name) are not supported"]],
  ["duplicate-key-flow", ['2:32: the key "ops" is defined twice, first at duplicate-key-flow.bad.yaml:2:14']],
  ["duplicate-key", ['3:1: the key "name" is defined twice, first at duplicate-key.bad.yaml:1:1']],
  ["empty", ['1:1: "name" is missing, expected a string']],
  ["expression-double", ['4:29: unexpected "!", expected an operator']],
  ["expression-folded", ['8:12: unexpected "!", expected an operator']],
  ["expression-literal", ['6:18: unexpected "!", expected an operator']],
  ["expression-plain-folded", ['5:16: unexpected "!", expected an operator']],
  ["expression-plain", ['4:16: unexpected "!", expected an operator']],
  ["expression-single", ['4:23: unexpected "!", expected an operator']],
  ["latin1", ["2:9: expected UTF-8 text"]],
  ["list-at-top", ['1:1: expected a map of sections such as "sources:", found a list']],
  [
    "merge-key",
    [
      '2:1: unknown key "<<", expected name, every, level, retries, listen, size, people, also, sources, storage, receivers, triggers, trigger-files or limit',
    ],
  ],
  ["missing-key-deep", ['3:5: "path" is missing, expected a string']],
  ["missing-key", ['2:1: "name" is missing, expected a string']],
  ["missing-type", ['3:5: "type" is missing, expected file or tcp']],
  ["not-a-number", ["2:10: expected a number, found NaN"]],
  ["not-an-option", ['2:8: expected debug, info or warn, found "loud"']],
  ["not-whole", ["2:10: expected a whole number, found 2.5"]],
  ["null-value", ["1:6: expected a string, found nothing"]],
  ["proto-key", ["2:1: __proto__ cannot be used as a key"]],
  ["scalar-at-top", ['1:1: expected a map of sections such as "sources:", found "khab"']],
  [
    "second-colon",
    ['1:7: invalid YAML: a second ":" on this line; quote the value, or put the nested map on separate lines'],
  ],
  ["secret-in-place", ['3:29: expected a secret as { file: "/path" } or { env: "NAME" }, found a string']],
  [
    "secret-in-url",
    [
      '2:9: "smtp://me:***@mail:25" is not an address, expected an address such as "10.0.0.1:8649", "node1:8649" or "[::1]:8649"',
    ],
  ],
  ["tab", ["3:1: invalid YAML: a tab is used as indentation, expected spaces"]],
  ["tag", ["1:7: invalid YAML: tags (!name) are not supported"]],
  ["too-big", ["2:10: expected at most 10, found 11"]],
  ["too-small", ["2:10: expected at least 1, found 0"]],
  ["two-documents", ["2:1: invalid YAML: a second document begins here; only one is allowed per file"]],
  [
    "unclosed-bracket",
    ["3:1: invalid YAML: Flow sequence in block collection must be sufficiently indented and end with a ]"],
  ],
  ["unclosed-quote", ['2:1: invalid YAML: Missing closing "quote']],
  ["union-deeper", ["6:9: expected a string, found 5"]],
  ["union-neither", ["3:14: expected a string or a list, found 5"]],
  ["unknown-key-deep", ['6:5: unknown key "adress", did you mean "address"?']],
  [
    "unknown-key-far",
    [
      '2:1: unknown key "weather", expected name, every, level, retries, listen, size, people, also, sources, storage, receivers, triggers, trigger-files or limit',
    ],
  ],
  ["unknown-key", ['2:1: unknown key "evry", did you mean "every"?']],
  ["unknown-type", ['3:23: expected file or tcp, found "fiel"']],
  ["wrong-type-list", ["2:10: expected a list, found a map"]],
  ["wrong-type-map", ["2:12: expected a map, found a list"]],
  ["wrong-type", ['2:10: expected a number, found "many"']],
  ["yaml-1-1", ["1:1: invalid YAML: only YAML 1.2 is supported"]],
];

const VALID_EXAMPLES: readonly (readonly [name: string, expected: Record<string, unknown>])[] = [
  ["minimal", { name: "khab", every: 15_000, level: "info", triggers: [], storage: {} }],
  ["bom-and-crlf", { name: "khab", every: 15_000 }],
  ["comment-and-end", { name: "khab" }],
  ["json", { name: "khab", sources: [{ type: "file", path: "/x" }] }],
  [
    "full",
    {
      name: "khab",
      every: 5_400_000,
      level: "warn",
      retries: 3,
      listen: { host: "::1", port: 8649 },
      size: 67_108_864,
      people: ["root@khab", "admin@khab"],
      also: ["root@khab", "admin@khab"],
      sources: [
        { type: "file", path: "/tmp/x" },
        { type: "tcp", address: { host: "node1", port: 8649 } },
      ],
      receivers: { ops: { to: "one@khab" }, dev: { to: ["one@khab", "two@khab"], password: { file: "/etc/secret" } } },
      triggers: [{ name: "hot", when: { text: "temp > 70" }, for: 60_000 }],
    },
  ],
];

test.each(VALID_EXAMPLES)("%s.good.yaml loads", (name, expected) => {
  expect(loadConfig(`${DIRECTORY}${name}.good.yaml`, corpusSchema)).toMatchObject(expected);
});

test.each(INVALID_EXAMPLES)("%s.bad.yaml is rejected", (name, problems) => {
  const file = `${DIRECTORY}${name}.bad.yaml`;
  let error: unknown;
  try {
    loadConfig(file, corpusSchema);
  } catch (thrown) {
    error = thrown;
  }
  expect(error).toBeInstanceOf(ConfigError);
  const actual = (error as ConfigError).problems.map(
    (problem) => `${problem.line}:${problem.column}: ${problem.message.replaceAll(DIRECTORY, "")}`,
  );
  expect(actual).toEqual(problems);
  expect((error as ConfigError).problems.every((problem) => problem.file === file)).toBe(true);
});

test("every example file is covered by a test", () => {
  const listedFiles = [
    ...VALID_EXAMPLES.map(([name]) => `${name}.good.yaml`),
    ...INVALID_EXAMPLES.map(([name]) => `${name}.bad.yaml`),
  ];
  expect(readdirSync(DIRECTORY).sort()).toEqual(listedFiles.sort());
});
