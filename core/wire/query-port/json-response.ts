/** JSON answers. One schema defines the types of each, and writes, validates and documents it. */
import { z } from "zod";
import { type ErrorCode, type ExpressionFault, ExtensionError, RejectedError } from "./errors.js";
import { type DocumentFacts, FORMAT_VERSION } from "./facts.js";

/** As in XML, control characters are omitted, except tab, line feed and carriage return. */
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/g;

export const text = z.string().overwrite((value) => value.replace(CONTROL, ""));

/** Texts by name. */
export const pairs = z.record(text, text);

/** A measured or calculated number. A value that is not finite must not make the whole list unreadable. */
export const quantity = z.number().catch(0);

const errorSchema = z.object({
  code: z.string(),
  message: z.string(),
  reason: z.string().optional(),
  offset: z.number().optional(),
});

const headSchema = z.object({
  grate: z.number(),
  instance: z.string().default(""),
  nowMs: z.number().default(0),
  error: errorSchema.optional(),
});

/** Makes arrays and objects readonly at all levels. */
export type Frozen<T> = T extends object ? { readonly [K in keyof T]: Frozen<T[K]> } : T;

export class JsonAnswer<Shape extends z.ZodRawShape> {
  readonly verb: string;
  readonly schema: z.ZodObject<Shape>;

  constructor(verb: string, shape: Shape) {
    this.verb = verb;
    this.schema = z.object(shape);
  }

  /** Writes only properties defined in the schema. Each row of a list is a chunk. */
  readonly write = (facts: DocumentFacts, answer: Frozen<z.input<z.ZodObject<Shape>>>) => this.#write(facts, answer);

  *#write({ instance, nowMs }: DocumentFacts, answer: Readonly<Record<string, unknown>>): Generator<string> {
    yield `{"grate":${FORMAT_VERSION},"instance":${JSON.stringify(instance)},"nowMs":${nowMs}`;
    for (const [name, schema] of Object.entries(this.schema.shape) as [string, z.ZodType][]) {
      const value = answer[name];
      if (value === undefined) continue;
      yield `,\n"${name}":`;
      if (!(schema instanceof z.ZodArray)) yield JSON.stringify(schema.parse(value));
      else yield* writeRows(schema.element as z.ZodType, value as readonly unknown[]);
    }
    yield "}\n";
  }

  /**
   * Rows with values of a later version, such as a new kind of event, are omitted, so that older readers show what they
   * understand.
   * @throws ExtensionError for any other document, RejectedError for an error
   */
  readonly read = (document: string): DocumentFacts & Frozen<z.output<z.ZodObject<Shape>>> => {
    const { instance, nowMs, value } = openJson(document);
    let result = this.schema.safeParse(value);
    if (!result.success) {
      removeUnknownValues(value, result.error.issues);
      result = this.schema.safeParse(value);
    }
    if (result.success) return { instance, nowMs, ...(result.data as Frozen<z.output<z.ZodObject<Shape>>>) };
    throw new ExtensionError(z.prettifyError(result.error).split("\n").slice(0, 2).join(""));
  };
}

function* writeRows(row: z.ZodType, values: readonly unknown[]): Generator<string> {
  yield "[";
  for (const [i, value] of values.entries()) yield `${i > 0 ? ",\n" : ""}${JSON.stringify(row.parse(value))}`;
  yield "]";
}

/** Removes the innermost row around each unknown value. */
function removeUnknownValues(answer: unknown, issues: readonly z.core.$ZodIssue[]): void {
  const removed = new Map<unknown[], Set<number>>();
  for (const { code, path } of issues) {
    const at = path.findLastIndex((step) => typeof step === "number");
    if (code !== "invalid_value" || at < 0) continue;
    const rows = path.slice(0, at).reduce((value, step) => (value as never)[step], answer) as unknown as unknown[];
    removed.set(rows, (removed.get(rows) ?? new Set()).add(path[at] as number));
  }
  for (const [rows, indexes] of removed) {
    const kept = rows.filter((_, i) => !indexes.has(i));
    rows.length = 0;
    for (const row of kept) rows.push(row);
  }
}

/** Writes an error, which is the same for all requests. */
export function writeError(code: ErrorCode, message: string, fault?: ExpressionFault): string {
  return `${JSON.stringify({ grate: FORMAT_VERSION, error: { code, message, ...fault } })}\n`;
}

/** @throws RejectedError if the document is an error, ExtensionError if it is incomplete or has another version */
export function openJson(document: string): DocumentFacts & { readonly value: unknown } {
  const value = parseJson(document);
  const { success, data } = headSchema.safeParse(value);
  if (!success) throw new ExtensionError('the document is not an answer from a collector, expected "grate": 2');
  const { grate, error, ...facts } = data;
  if (grate !== FORMAT_VERSION) throw new ExtensionError(`format version ${grate}, expected ${FORMAT_VERSION}`);
  if (error === undefined) return { ...facts, value };
  const fault = error.reason === undefined ? undefined : { reason: error.reason, offset: error.offset };
  throw new RejectedError(error.code, error.message, fault);
}

function parseJson(document: string): unknown {
  try {
    return JSON.parse(document);
  } catch (error) {
    throw new ExtensionError(`the document is cut off or malformed: ${(error as SyntaxError).message}`);
  }
}
