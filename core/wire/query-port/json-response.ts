/** The common format of JSON responses, including error responses. */
import { z } from "zod";
import { type ErrorCode, type ExpressionProblem, ProtocolError, RejectedError } from "./errors.js";
import { type DocumentFacts, FORMAT_VERSION } from "./facts.js";

/** Control characters that are stripped, as in XML: all except tab, line feed and carriage return. */
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/g;

export const text = z.string().overwrite((value) => value.replace(CONTROL_CHARACTERS, ""));

/** String values keyed by name. */
export const pairs = z.record(text, text);

/** A measured or computed number. Non-finite values become 0, so that they do not make the whole list unreadable. */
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

/** Recursively makes arrays and objects readonly. */
export type DeepReadonly<T> = T extends object ? { readonly [K in keyof T]: DeepReadonly<T[K]> } : T;

/** One kind of JSON response. A single schema defines its types, and is used to write, validate and document it. */
export class JsonResponse<Shape extends z.ZodRawShape> {
  readonly verb: string;
  readonly schema: z.ZodObject<Shape>;

  constructor(verb: string, shape: Shape) {
    this.verb = verb;
    this.schema = z.object(shape);
  }

  /**
   * Writes a response, omitting any properties that are not in the schema. Each list item is emitted as a separate
   * chunk.
   */
  readonly write = (facts: DocumentFacts, response: DeepReadonly<z.input<z.ZodObject<Shape>>>) =>
    this.#write(facts, response);

  *#write({ instance, nowMs }: DocumentFacts, response: Readonly<Record<string, unknown>>): Generator<string> {
    yield `{"grate":${FORMAT_VERSION},"instance":${JSON.stringify(instance)},"nowMs":${nowMs}`;
    for (const [name, schema] of Object.entries(this.schema.shape) as [string, z.ZodType][]) {
      const value = response[name];
      if (value === undefined) continue;
      yield `,\n"${name}":`;
      if (!(schema instanceof z.ZodArray)) yield JSON.stringify(schema.parse(value));
      else yield* writeRows(schema.element as z.ZodType, value as readonly unknown[]);
    }
    yield "}\n";
  }

  /**
   * Parses and validates a response. Rows with values from a newer version, such as a new kind of event, are omitted,
   * so that older readers can still show the rest.
   * @throws ProtocolError for any other document, RejectedError for an error response
   */
  readonly read = (document: string): DocumentFacts & DeepReadonly<z.output<z.ZodObject<Shape>>> => {
    const { instance, nowMs, value } = openJson(document);
    let result = this.schema.safeParse(value);
    if (!result.success) {
      removeUnknownValues(value, result.error.issues);
      result = this.schema.safeParse(value);
    }
    if (result.success) return { instance, nowMs, ...(result.data as DeepReadonly<z.output<z.ZodObject<Shape>>>) };
    throw new ProtocolError(z.prettifyError(result.error).split("\n").slice(0, 2).join(""));
  };
}

function* writeRows(row: z.ZodType, values: readonly unknown[]): Generator<string> {
  yield "[";
  for (const [i, value] of values.entries()) yield `${i > 0 ? ",\n" : ""}${JSON.stringify(row.parse(value))}`;
  yield "]";
}

/** Removes list items that contain an unrecognized enum value. In nested lists, only the innermost item is removed. */
function removeUnknownValues(response: unknown, issues: readonly z.core.$ZodIssue[]): void {
  const removed = new Map<unknown[], Set<number>>();
  for (const { code, path } of issues) {
    const at = path.findLastIndex((step) => typeof step === "number");
    if (code !== "invalid_value" || at < 0) continue;
    const rows = path.slice(0, at).reduce((value, step) => (value as never)[step], response) as unknown as unknown[];
    removed.set(rows, (removed.get(rows) ?? new Set()).add(path[at] as number));
  }
  for (const [rows, indexes] of removed) {
    const retained = rows.filter((_, i) => !indexes.has(i));
    rows.length = 0;
    for (const row of retained) rows.push(row);
  }
}

/** Writes an error response, whose format is the same for all requests. */
export function writeError(code: ErrorCode, message: string, problem?: ExpressionProblem): string {
  return `${JSON.stringify({ grate: FORMAT_VERSION, error: { code, message, ...problem } })}\n`;
}

/**
 * Parses a JSON document and checks its common fields.
 * @throws RejectedError for an error response, ProtocolError if the document is incomplete or has a different version
 */
export function openJson(document: string): DocumentFacts & { readonly value: unknown } {
  const value = parseJson(document);
  const { success, data } = headSchema.safeParse(value);
  if (!success) throw new ProtocolError('the document is not a collector response, expected "grate": 2');
  const { grate, error, ...facts } = data;
  if (grate !== FORMAT_VERSION)
    throw new ProtocolError(`unsupported format version ${grate}, expected ${FORMAT_VERSION}`);
  if (error === undefined) return { ...facts, value };
  const problem = error.reason === undefined ? undefined : { reason: error.reason, offset: error.offset };
  throw new RejectedError(error.code, error.message, problem);
}

function parseJson(document: string): unknown {
  try {
    return JSON.parse(document);
  } catch (error) {
    throw new ProtocolError(`the document is truncated or malformed: ${(error as SyntaxError).message}`);
  }
}
