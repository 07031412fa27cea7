/**
 * Formats the effective configuration in configuration file syntax: the contents of all files, with defaults applied
 * and secrets masked.
 */

import { stringify } from "yaml";
import { DAY_MS, HOUR_MS } from "../model/util/duration.js";
import { formatAddress } from "../net/address.js";
import { findSchemasAt, type JsonSchema } from "./json-schema.js";
import { isSecretKey, MASK, maskUrls } from "./secrets.js";

type PlainObject = Readonly<Record<string, unknown>>;

/**
 * Formats the effective configuration as equivalent YAML, with secrets masked.
 * @param written contents of the files, without defaults
 * @param parsed the output of the schema, with defaults
 */
export function formatEffectiveYaml(written: unknown, parsed: unknown, schema: JsonSchema): string {
  return stringify(maskSecrets(fillDefaults(written, parsed, schema, written, [])), { lineWidth: 0 });
}

/** Fills in the schema's default values, leaving explicitly configured values unchanged. */
function fillDefaults(
  written: unknown,
  parsed: unknown,
  root: JsonSchema,
  document: unknown,
  path: readonly PropertyKey[],
): unknown {
  if (Array.isArray(written)) {
    const values: readonly unknown[] = Array.isArray(parsed) ? parsed : [];
    return written.map((item, i) => fillDefaults(item, values[i], root, document, [...path, i]));
  }
  if (!isPlainObject(written)) return written;
  const result: Record<string, unknown> = {};
  const values = isPlainObject(parsed) ? parsed : {};
  for (const [key, value] of Object.entries(written)) {
    result[key] = fillDefaults(value, values[key], root, document, [...path, key]);
  }
  for (const candidate of findSchemasAt(root, document, path)) {
    for (const [key, property] of Object.entries(candidate.properties ?? {})) {
      if (key in result || values[key] === undefined) continue;
      const text = toFileNotation(values[key], property);
      if (text !== undefined) result[key] = text;
    }
  }
  return result;
}

/** Converts a default value to configuration file syntax. Returns undefined if the value cannot be represented. */
function toFileNotation(value: unknown, schema: JsonSchema): unknown {
  if (typeof value === "number" && allowsType(schema, "string") && !allowsType(schema, "integer"))
    return formatExactDuration(value);
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => toFileNotation(item, schema.items ?? {}));
    return items.includes(undefined) ? undefined : items;
  }
  if (!isPlainObject(value)) return undefined;
  const { host, port } = value;
  if (allowsType(schema, "string") && typeof host === "string" && typeof port === "number")
    return formatAddress({ host, port });
  const result: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(value)) {
    const property = [schema, ...(schema.anyOf ?? [])].find((branch) => branch.properties?.[key])?.properties?.[key];
    const text = property === undefined ? undefined : toFileNotation(inner, property);
    if (text !== undefined) result[key] = text;
  }
  return result;
}

function allowsType(schema: JsonSchema, type: string): boolean {
  return schema.type === type || (schema.anyOf ?? []).some((branch) => allowsType(branch, type));
}

/** Formats a duration without rounding, unlike formatDuration: 90000 becomes "90s". */
function formatExactDuration(valueMs: number): string {
  for (const [unit, unitMs] of [
    ["d", DAY_MS],
    ["h", HOUR_MS],
    ["m", 60_000],
    ["s", 1_000],
  ] as const) {
    if (valueMs > 0 && valueMs % unitMs === 0) return `${valueMs / unitMs}${unit}`;
  }
  return `${valueMs}ms`;
}

function isPlainObject(value: unknown): value is PlainObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * Masks passwords in URLs and the values of keys such as "password". A { file: PATH } reference contains no secret and
 * is left unchanged.
 */
function maskSecrets(value: unknown): unknown {
  if (typeof value === "string") return maskUrls(value);
  if (Array.isArray(value)) return value.map(maskSecrets);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [
      key,
      isSecretKey(key) && (typeof inner === "string" || typeof inner === "number") ? MASK : maskSecrets(inner),
    ]),
  );
}
