/** The effective configuration, in the notation of the file: the contents of all files, with defaults and without secrets. */

import { stringify } from "yaml";
import { DAY_MS, HOUR_MS } from "../model/util/duration.js";
import { formatAddress } from "../net/address.js";
import { type JsonSchema, schemasAt } from "./json-schema.js";
import { isSecretKey, MASK, maskUrls } from "./secrets.js";

type Plain = Readonly<Record<string, unknown>>;

/**
 * @param written contents of the files, without defaults
 * @param parsed the result of the schema, with defaults
 * @returns YAML for the same configuration, except for masked secrets
 */
export function effectiveYaml(written: unknown, parsed: unknown, schema: JsonSchema): string {
  return stringify(mask(fill(written, parsed, schema, written, [])), { lineWidth: 0 });
}

/** Keeps written values unchanged, and adds those that only the schema defines. */
function fill(
  written: unknown,
  parsed: unknown,
  root: JsonSchema,
  whole: unknown,
  path: readonly PropertyKey[],
): unknown {
  if (Array.isArray(written)) {
    const values: readonly unknown[] = Array.isArray(parsed) ? parsed : [];
    return written.map((item, i) => fill(item, values[i], root, whole, [...path, i]));
  }
  if (!isPlain(written)) return written;
  const result: Record<string, unknown> = {};
  const values = isPlain(parsed) ? parsed : {};
  for (const [key, value] of Object.entries(written)) {
    result[key] = fill(value, values[key], root, whole, [...path, key]);
  }
  for (const here of schemasAt(root, whole, path)) {
    for (const [key, property] of Object.entries(here.properties ?? {})) {
      if (key in result || values[key] === undefined) continue;
      const text = inNotation(values[key], property);
      if (text !== undefined) result[key] = text;
    }
  }
  return result;
}

/** @returns a default value in the notation of the file; undefined if that is not possible */
function inNotation(value: unknown, schema: JsonSchema): unknown {
  if (typeof value === "number" && allows(schema, "string") && !allows(schema, "integer")) return exactDuration(value);
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => inNotation(item, schema.items ?? {}));
    return items.includes(undefined) ? undefined : items;
  }
  if (!isPlain(value)) return undefined;
  const { host, port } = value;
  if (allows(schema, "string") && typeof host === "string" && typeof port === "number")
    return formatAddress({ host, port });
  const result: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(value)) {
    const property = [schema, ...(schema.anyOf ?? [])].find((branch) => branch.properties?.[key])?.properties?.[key];
    const text = property === undefined ? undefined : inNotation(inner, property);
    if (text !== undefined) result[key] = text;
  }
  return result;
}

function allows(schema: JsonSchema, type: string): boolean {
  return schema.type === type || (schema.anyOf ?? []).some((branch) => allows(branch, type));
}

/** Exact, unlike formatDuration: 90000 becomes "90s". */
function exactDuration(valueMs: number): string {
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

function isPlain(value: unknown): value is Plain {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Masks passwords in URLs and values of keys such as "password"; { file: PATH } contains no secret and is kept. */
function mask(value: unknown): unknown {
  if (typeof value === "string") return maskUrls(value);
  if (Array.isArray(value)) return value.map(mask);
  if (!isPlain(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [
      key,
      isSecretKey(key) && (typeof inner === "string" || typeof inner === "number") ? MASK : mask(inner),
    ]),
  );
}
