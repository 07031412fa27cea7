/** Generates docs/reference/configuration.md from the schema that validates the configuration. */
import { stringify } from "yaml";
import { getConfigurationJsonSchema } from "../../app/config/configuration.js";
import { RELOAD_TABLE, type ReloadRule } from "../../app/config/reload-table.js";
import type { JsonSchema } from "../../core/config/json-schema.js";
import { code, escapeText, formatPage, formatTable, linkToHeading } from "./markdown.js";

/** Describes the value syntax of each custom type, keyed by its title in the schema. */
const TYPES: Readonly<Record<string, string>> = {
  address: '`host:port`, with brackets around an IPv6 address: `"10.0.0.1:8649"`, `"[::1]:8649"`',
  duration: "`500ms`, `15s`, `10m`, `1h30m`, `7d`",
  name: "up to 64 letters, digits, dots, dashes and underscores",
  patterns:
    'a pattern or a list of patterns, in which `*` matches any string, `?` a single character, and `[01-40,45]` a set of numbers: `"node[01-40]"`',
  schedule:
    'minute, hour, day, month and weekday as in crontab, in the time zone of `notifications.timezone`: `"0 22 * * *"`',
  secret: "`{ file: /path }` or `{ env: NAME }`, never the secret itself",
  size: "a number of bytes, optionally with a unit that is a power of 1024: `64M`, `2G`",
};

/**
 * Keys whose default depends on the machine that generates the page. Their descriptions explain the default instead.
 */
const MACHINE_DEFAULTS = ["notifications.timezone"];

/**
 * Generates the Markdown for the configuration reference.
 * @throws Error if a key has no description
 */
export function generateConfigurationPage(): string {
  const root = getConfigurationJsonSchema();
  const keys = Object.entries(root.properties ?? {});
  const overview = keys.map(([key, schema]) => [
    findMaps(schema).length > 0 ? linkToHeading(code(key), key) : code(key),
    formatType(schema),
    formatDefault(key, schema),
    formatDescription(key, schema),
    formatReloadRules(key),
  ]);
  return formatPage("Configuration", "the schema in `app/config/configuration.ts`", [
    "The configuration is one YAML file, plus any `conf.d/*.yaml` files next to it. Unknown keys are rejected.\n" +
      "`grate check FILE` validates it, `grate check --print FILE` prints all settings with their defaults, and\n" +
      "`grate check --json-schema` prints a schema for editors. [deploy/grate.yaml](../../deploy/grate.yaml) is a commented sample.",
    "## Top-level keys",
    "The last column shows how to apply a change. *Reload* means `systemctl reload grate-collector`, or SIGHUP; if the\n" +
      `new file is invalid, the old configuration stays in use. The ${linkToHeading("types", "Types")} are explained at the end.`,
    formatTable(["Key", "Type", "Default", "Description", "To apply a change"], overview),
    ...keys.flatMap(([key, schema]) => describeSection(key, schema)),
    "## Types",
    formatTable(["Type", "Format"], Object.entries(TYPES)),
    "In key names, `[]` stands for each entry of a list, and `NAME` for a name of your choice.",
  ]);
}

function describeSection(key: string, schema: JsonSchema): string[] {
  const maps = findMaps(schema);
  if (maps.length === 0) return [];
  const blocks = [`## ${key}`, `${formatDescription(key, schema)}.`, `To apply a change: ${formatReloadRules(key)}.`];
  const header = ["Key", "Type", "Default", "Description"];
  const variants = maps.flatMap(({ map }) => {
    const type = map.properties?.["type"];
    return type?.const === undefined ? [] : [{ map, type, heading: `${key}: ${type.const}` }];
  });
  if (variants.length === 0) return [...blocks, formatTable(header, listKeys(key, schema))];
  const types = variants.map(({ type, heading }) => [
    linkToHeading(code(String(type.const)), heading),
    formatDescription(heading, type),
  ]);
  return [
    ...blocks,
    "Each entry's `type` key determines which other keys it accepts.",
    formatTable(["Type", "Description"], types),
    ...variants.flatMap(({ map, heading }) => [`### ${heading}`, formatTable(header, listKeys("", map))]),
  ];
}

/** Returns the alternatives of a union, without those that exist only to give a helpful error message. */
function findAlternatives(schema: JsonSchema): JsonSchema[] {
  const branches = schema.anyOf ?? schema.oneOf;
  if (schema.title !== undefined || branches === undefined) return [schema];
  return branches.filter((branch) => branch.not === undefined && branch.type !== "null").flatMap(findAlternatives);
}

/** Finds all fixed-key objects in a schema, including the schema itself, and returns each object with its path. */
function findMaps(schema: JsonSchema, path = ""): { path: string; map: JsonSchema }[] {
  return findAlternatives(schema).flatMap((alternative) => {
    if (alternative.title !== undefined) return [];
    if (alternative.properties !== undefined) return [{ path, map: alternative }];
    if (alternative.items !== undefined) return findMaps(alternative.items, `${path}[]`);
    return typeof alternative.additionalProperties === "object"
      ? findMaps(alternative.additionalProperties, `${path}.NAME`)
      : [];
  });
}

/** Returns a table row for each nested key. A key shared by several alternatives is listed only once. */
function listKeys(parent: string, schema: JsonSchema): string[][] {
  const maps = findMaps(schema, parent);
  const seen = new Set<string>();
  return maps.flatMap(({ path, map }) =>
    Object.entries(map.properties ?? {}).flatMap(([name, property]) => {
      if (seen.has(name)) return [];
      seen.add(name);
      const key = path === "" ? name : `${path}.${name}`;
      const isRequired = maps.every((other) => other.map.required?.includes(name));
      const row = [
        code(key),
        formatType(property),
        isRequired ? "*required*" : formatDefault(key, property),
        formatDescription(key, property),
      ];
      return [row, ...listKeys(key, property)];
    }),
  );
}

function formatType(schema: JsonSchema): string {
  return [...new Set(findAlternatives(schema).map(formatSingleType))].join(" or ");
}

function formatSingleType(schema: JsonSchema): string {
  const { title, type, items, additionalProperties, minimum, maximum } = schema;
  if (title !== undefined) return title;
  if (schema.const !== undefined) return code(String(schema.const));
  if (schema.enum !== undefined) return schema.enum.map((value) => code(String(value))).join(", ");
  if (items !== undefined) return `list of ${formatElementType(items)}`;
  if (typeof additionalProperties === "object") return `map of ${formatElementType(additionalProperties)}`;
  if (type === "object") return "map";
  if (type === "integer") return maximum === Number.MAX_SAFE_INTEGER ? "integer" : `integer, ${minimum} to ${maximum}`;
  if (type === "boolean" || type === "number") return type;
  return schema.format === "uri" ? "URL" : "string";
}

/** Formats the element type of a list or map as a plural noun. */
function formatElementType(schema: JsonSchema): string {
  return formatType(schema).replaceAll(
    /(?<=^| or )(?:string|name|map|list|number|integer|percentage|secret)\b/g,
    "$&s",
  );
}

function formatDefault(key: string, { default: value }: JsonSchema): string {
  const isEmpty = value === undefined || value === "" || ["{}", "[]"].includes(JSON.stringify(value));
  if (isEmpty || MACHINE_DEFAULTS.includes(key)) return "";
  return code(stringify(value, { collectionStyle: "flow", flowCollectionPadding: false, lineWidth: 0 }).trim());
}

function formatDescription(key: string, { description }: JsonSchema): string {
  if (description === undefined)
    throw new Error(`the configuration key ${key} has no description; add .describe("...") to its schema`);
  return escapeText(description);
}

/** Describes how a change to a top-level key takes effect, and lists any nested keys that follow a different rule. */
function formatReloadRules(section: string): string {
  const rules = Object.entries<ReloadRule>(RELOAD_TABLE).filter(([key]) => key.split(".")[0] === section);
  const mainRule = rules.find(([key]) => key === section) ?? rules.at(-1);
  if (mainRule === undefined) throw new Error(`the configuration key ${section} has no reload rule`);
  const mainText = formatReloadRule(mainRule[1]);
  const exceptions = rules
    .map(([key, rule]) => [key, formatReloadRule({ ...mainRule[1], ...rule })] as const)
    .filter(([, text]) => text !== mainText)
    .map(([key, text]) => `for ${code(key)}: ${text}`);
  return [mainText, ...exceptions].join("; ");
}

function formatReloadRule({ collector, viewer }: ReloadRule): string {
  if (collector === undefined) return "restart the viewer";
  if (collector === "restart") return viewer ? "restart the collector and the viewer" : "restart the collector";
  return viewer ? "reload, and restart the viewer" : "reload";
}
