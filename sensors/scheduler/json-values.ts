/** Accessors for values in schedulers' JSON output, whose shape depends on the version. */

export type JsonObject = Readonly<Record<string, unknown>>;

/** Checks whether a value is a JSON object, as opposed to an array, null or a primitive. */
export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns the value if it is an object, otherwise an empty object. */
export const asObject = (value: unknown): JsonObject => (isObject(value) ? value : {});

/** Converts a string or number to a string; returns "" for anything else. */
export function asText(value: unknown): string {
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}
