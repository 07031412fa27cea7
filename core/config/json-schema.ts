/** Generates the JSON Schema of the configuration from the zod schema that validates it. */
import { z } from "zod";

/** The subset of JSON Schema that Grate itself uses. */
export interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly required?: readonly string[];
  readonly not?: JsonSchema;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, JsonSchema>>;
}

/** Returns the JSON Schema of the input format, in which durations and addresses are strings. */
export function toJsonSchema(schema: z.ZodType): JsonSchema {
  return z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }) as JsonSchema;
}

/**
 * Returns the schemas that may apply at a path in the given configuration. Union branches that contradict a constant in
 * the configuration, such as `type: sensor`, are omitted.
 * @param value the whole configuration as written
 */
export function findSchemasAt(root: JsonSchema, value: unknown, path: readonly PropertyKey[]): JsonSchema[] {
  let schemas = flatten(root, root, value);
  let current = value;
  for (const step of path) {
    current = (current as Record<PropertyKey, unknown> | null | undefined)?.[step];
    const next: JsonSchema[] = [];
    for (const schema of schemas) {
      const child =
        typeof step === "number" ? schema.items : (schema.properties?.[String(step)] ?? schema.additionalProperties);
      if (typeof child === "object") next.push(...flatten(root, child, current));
    }
    schemas = next;
  }
  return schemas;
}

function flatten(root: JsonSchema, schema: JsonSchema, value: unknown): JsonSchema[] {
  if (schema.$ref !== undefined) {
    const target = schema.$ref === "#" ? root : root.$defs?.[schema.$ref.replace("#/$defs/", "")];
    return target === undefined ? [] : flatten(root, target, value);
  }
  const branches = [...(schema.anyOf ?? []), ...(schema.oneOf ?? [])];
  if (branches.length === 0 && schema.allOf === undefined) return [schema];
  const chosen = branches.filter((branch) => !contradicts(branch, value));
  const candidates = chosen.length > 0 ? chosen : branches;
  return [...candidates, ...(schema.allOf ?? [])].flatMap((branch) => flatten(root, branch, value));
}

function contradicts(schema: JsonSchema, value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(schema.properties ?? {}).some(
    ([key, property]) => property.const !== undefined && (value as Record<string, unknown>)[key] !== property.const,
  );
}

/** Returns the valid keys of the map at this path, in schema order. */
export function listKnownKeys(root: JsonSchema, value: unknown, path: readonly PropertyKey[]): string[] {
  return [...new Set(findSchemasAt(root, value, path).flatMap((schema) => Object.keys(schema.properties ?? {})))];
}
