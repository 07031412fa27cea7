/** Builds the public version of an object from a list of its fields. See README.md in this directory. */

type Primitive = string | number | boolean | null | undefined;
/** Values that have no fields of their own, so they cannot gain a private one unnoticed. */
type Plain = Primitive | readonly Primitive[] | Readonly<Record<string, string>>;

/**
 * What everybody may see of one field: the value, nothing, or what a function makes of it. Only plain values can be
 * public as a whole, and only optional fields can be left out.
 */
type Rule<T, K extends keyof T> =
  | (T[K] extends Plain ? "public" : never)
  | (undefined extends T[K] ? "private" : never)
  | ((value: Exclude<T[K], undefined>, whole: T) => T[K]);

/** A rule for every field of a type. A new field does not compile until it has one. */
export type PublicFields<T> = { readonly [K in keyof Required<T>]: Rule<T, K> };

/** Creates a function that copies the listed fields of an object. Fields that the type does not declare are dropped. */
export function definePublicFields<T extends object>(fields: PublicFields<T>): (value: T) => T {
  const rules = Object.entries(fields) as [keyof T, "public" | "private" | ((field: unknown, whole: T) => never)][];
  return (value) => {
    const copy: Partial<T> = {};
    for (const [name, rule] of rules) {
      const field = value[name];
      if (field !== undefined && rule !== "private") copy[name] = rule === "public" ? field : rule(field, value);
    }
    return copy as T;
  };
}
