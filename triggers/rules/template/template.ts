/** Implements Go's text/template for rule labels and annotations. Nested template definitions are not supported. */
import { parseString } from "../../../core/promql/parse/literals.js";
import { FUNCTIONS } from "./functions.js";
import {
  formatValue,
  isFields,
  isList,
  isTrue,
  STRUCT,
  TemplateError,
  type TemplateFields,
  type TemplateValue,
  UNDEFINED_VARIABLE,
} from "./value.js";

export interface TemplateData {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
  readonly externalLabels?: Readonly<Record<string, string>>;
  readonly externalUrl?: string | undefined;
  /** Runs `query "..."` and returns a list of { Labels, Value }. */
  readonly query?: (text: string) => TemplateValue;
}

export interface Template {
  /** The source text, used to compare configurations. */
  readonly text: string;
  /**
   * Renders the template for an alert.
   * @throws TemplateError for errors that depend on the data
   */
  readonly fill: (data: TemplateData) => string;
  /** Renders the template with data that does not come from an alert. */
  readonly fillWith: (dot: TemplateFields) => string;
}

interface Scope {
  readonly dot: TemplateValue;
  /** Variables keyed by name, including the leading $. Each inner block has its own copy of the map. */
  readonly variables: Map<string, { value: TemplateValue }>;
  readonly query: (text: string) => TemplateValue;
}

type Value = (scope: Scope) => TemplateValue;
type Block = (scope: Scope) => string;

interface Segment {
  readonly kind: "text" | "action";
  readonly text: string;
  readonly offset: number;
}

const ACTION = /\{\{(?:(-)\s)?((?:"(?:[^"\\\n]|\\.)*"|`[^`]*`|\/\*.*?\*\/|(?!\s-\}\})[^"`])*?)(?:\s(-))?\}\}/gs;
const TOKEN =
  /\s+|(?<token>"(?:[^"\\\n]|\\.)*"|`[^`]*`|[-+]?(?:\d[\w.]*|\.\d+)|\$\w*(?:\.\w+)*|(?:\.\w+)+|[A-Za-z_]\w*|:=|[=|(),.])/gy;

/**
 * Compiles a Go template into functions that render it.
 * @throws TemplateError with the offset of the error
 */
export function parseTemplate(text: string): Template {
  if (!text.includes("{{")) return { text, fill: () => text, fillWith: () => text };
  const parser = new TemplateParser(splitTemplate(text));
  const { block, end } = parser.parseBlock();
  if (end !== undefined) throw new TemplateError(`unexpected {{${end.text.trim()}}}`, end.offset);
  const fill = ({ labels, value, externalLabels = {}, externalUrl = "", query = rejectQuery }: TemplateData) => {
    const named = { $labels: labels, $value: value, $externalLabels: externalLabels, $externalURL: externalUrl };
    const dot = { Labels: labels, Value: value, ExternalLabels: externalLabels, ExternalURL: externalUrl };
    const variables = new Map(
      Object.entries({ $: dot, ...named }).map(([name, initial]) => [name, { value: initial }]),
    );
    return block({ dot, variables, query });
  };
  const fillWith = (dot: TemplateFields) =>
    block({ dot, variables: new Map([["$", { value: dot }]]), query: rejectQuery });
  return { text, fill, fillWith };
}

function rejectQuery(): never {
  throw new TemplateError("query is not available here");
}

/** Splits a template into text and actions. Trim markers (dashes) remove the adjacent whitespace. */
function splitTemplate(text: string): Segment[] {
  const segments: Segment[] = [];
  let end = 0;
  let isTrimmed = false;
  const addText = (to: number, trimsEnd: boolean) => {
    const between = text.slice(end, to);
    const open = between.indexOf("{{");
    if (open >= 0) throw new TemplateError("{{ is not closed with }}", end + open);
    const trimmed = isTrimmed ? between.trimStart() : between;
    segments.push({ kind: "text", text: trimsEnd ? trimmed.trimEnd() : trimmed, offset: end });
  };
  for (const match of text.matchAll(ACTION)) {
    addText(match.index, match[1] !== undefined);
    const content = match[2] as string;
    const offset = match.index + match[0].indexOf(content, 2);
    if (!content.trim().startsWith("/*")) segments.push({ kind: "action", text: content, offset });
    end = match.index + match[0].length;
    isTrimmed = match[3] !== undefined;
  }
  addText(text.length, false);
  return segments;
}

class TemplateParser {
  readonly #segments: readonly Segment[];
  #next = 0;

  constructor(segments: readonly Segment[]) {
    this.#segments = segments;
  }

  /** Parses up to the next `else` or `end` that does not belong to a nested block. */
  parseBlock(): { readonly block: Block; readonly end: Segment | undefined } {
    const parts: Block[] = [];
    const block: Block = (scope) => parts.map((part) => part(scope)).join("");
    for (;;) {
      const segment = this.#segments[this.#next++];
      if (segment === undefined) return { block, end: undefined };
      const { kind, text } = segment;
      const word = /^\s*(\w+)?/.exec(text)?.[1];
      if (kind === "text") parts.push(() => text);
      else if (word === "end" || word === "else") return { block, end: segment };
      else if (word === "if" || word === "with" || word === "range") parts.push(this.#parseControl(word, segment));
      else if (
        word === "define" ||
        word === "template" ||
        word === "block" ||
        word === "break" ||
        word === "continue"
      ) {
        throw new TemplateError(`{{${word}}} is not supported`, segment.offset);
      } else parts.push(new ActionParser(segment).parseStatement());
    }
  }

  #parseControl(word: "if" | "with" | "range", segment: Segment): Block {
    const start = segment.text.indexOf(word) + word.length;
    const { names, value } = new ActionParser(segment, start).parseDeclaration();
    const { block: body, end } = this.parseBlock();
    const elseBlock = this.#parseElse(word, segment, end);
    return (outer) => {
      const scope = createInnerScope(outer);
      const result = value(scope);
      if (word === "range") {
        const entries = listEntries(result);
        if (entries.length === 0) return elseBlock(scope);
        return entries
          .map(([key, item]) => body(bindVariables(createInnerScope(scope, item), names, [key, item])))
          .join("");
      }
      const boundScope = bindVariables(scope, names, [result]);
      if (!isTrue(result)) return elseBlock(boundScope);
      return body(word === "with" ? { ...boundScope, dot: result } : boundScope);
    };
  }

  #parseElse(word: "if" | "with" | "range", start: Segment, end: Segment | undefined): Block {
    if (end === undefined) throw new TemplateError(`{{${word}}} has no matching {{end}}`, start.offset);
    const match = /^\s*else\b\s*/.exec(end.text);
    if (match === null) return () => "";
    const rest = end.text.slice(match[0].length);
    const chained = /^(if|with)\b/.exec(rest)?.[1] as "if" | "with" | undefined;
    if (chained !== undefined) {
      return this.#parseControl(chained, { ...end, text: rest, offset: end.offset + match[0].length });
    }
    const { block, end: last } = this.parseBlock();
    if (last === undefined || !/^\s*end\b/.test(last.text)) {
      throw new TemplateError(`{{${word}}} has no matching {{end}}`, start.offset);
    }
    return block;
  }
}

function createInnerScope(scope: Scope, dot: TemplateValue = scope.dot): Scope {
  return { ...scope, dot, variables: new Map(scope.variables) };
}

/** Binds variables to values. A single name gets the last value, as in {{range $item := ...}}. */
function bindVariables(scope: Scope, names: readonly string[], values: readonly TemplateValue[]): Scope {
  names.forEach((name, i) => {
    scope.variables.set(name, { value: values[values.length - names.length + i] });
  });
  return scope;
}

function listEntries(value: TemplateValue): readonly (readonly [TemplateValue, TemplateValue])[] {
  if (isList(value)) return value.map((item, i) => [BigInt(i), item] as const);
  if (isFields(value)) return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  if (value === undefined) return [];
  throw new TemplateError(`range can't iterate over ${formatValue(value)}`);
}

/** Parses a single action, that is, the contents of one {{ }} pair. */
class ActionParser {
  readonly #tokens: { readonly text: string; readonly offset: number; readonly isAdjacent: boolean }[] = [];
  readonly #end: number;
  #next = 0;

  constructor({ text, offset }: Segment, start = 0) {
    this.#end = offset + text.length;
    TOKEN.lastIndex = start;
    let isAdjacent = false;
    while (TOKEN.lastIndex < text.length) {
      const at = TOKEN.lastIndex;
      const match = TOKEN.exec(text);
      if (match === null) throw new TemplateError(`unexpected ${JSON.stringify(text[at])}`, offset + at);
      const token = match.groups?.["token"];
      if (token !== undefined) this.#tokens.push({ text: token, offset: offset + at, isAdjacent });
      isAdjacent = token !== undefined;
    }
  }

  /** Parses a pipeline whose result is printed, or an assignment. */
  parseStatement(): Block {
    const [name, sign] = [this.#tokens[0]?.text ?? "", this.#tokens[1]?.text];
    if (sign === "=" && name.startsWith("$")) {
      this.#next = 2;
      const value = this.#parseToEnd();
      return (scope) => {
        const variable = scope.variables.get(name);
        if (variable === undefined) throw new TemplateError(`${UNDEFINED_VARIABLE} ${name}`);
        variable.value = value(scope);
        return "";
      };
    }
    const { names, value } = this.parseDeclaration();
    if (names.length === 0) return (scope) => formatValue(value(scope));
    return (scope) => {
      bindVariables(scope, names, [value(scope)]);
      return "";
    };
  }

  /** Parses `$i, $item := pipeline`, or a bare pipeline. */
  parseDeclaration(): { readonly names: readonly string[]; readonly value: Value } {
    const sign = this.#tokens.findIndex(({ text }) => text === ":=");
    const names = this.#tokens.slice(0, Math.max(sign, 0)).filter(({ text }) => text !== ",");
    const invalid = names.find(({ text }) => !/^\$\w+$/.test(text));
    if (invalid !== undefined) throw new TemplateError(`expected a variable, found ${invalid.text}`, invalid.offset);
    this.#next = sign + 1;
    return { names: names.map(({ text }) => text), value: this.#parseToEnd() };
  }

  #parseToEnd(): Value {
    const value = this.#parsePipeline();
    const rest = this.#tokens[this.#next];
    if (rest !== undefined) throw new TemplateError(`unexpected ${JSON.stringify(rest.text)}`, rest.offset);
    return value;
  }

  /** Parses a pipeline, in which each command's result is the last argument of the next one. */
  #parsePipeline(): Value {
    let value = this.#parseCommand(undefined);
    while (this.#skip("|")) value = this.#parseCommand(value);
    return value;
  }

  #parseCommand(piped: Value | undefined): Value {
    const first = this.#tokens[this.#next];
    if (first === undefined) throw new TemplateError("expected a value", this.#end);
    if (!/^[A-Za-z_]/.test(first.text) || /^(?:true|false|nil)$/.test(first.text)) {
      if (piped !== undefined) throw new TemplateError("expected a function after |", first.offset);
      return this.#parseOperand();
    }
    this.#next++;
    const parameters = this.#parseParameters();
    if (piped !== undefined) parameters.push(piped);
    return compileCall(first, parameters);
  }

  #parseParameters(): Value[] {
    const parameters: Value[] = [];
    while (this.#next < this.#tokens.length && !/^[|),]$/.test(this.#tokens[this.#next]?.text ?? "")) {
      parameters.push(this.#parseOperand());
    }
    return parameters;
  }

  #parseOperand(): Value {
    const token = this.#tokens[this.#next++];
    if (token === undefined) throw new TemplateError("expected a value", this.#end);
    const { text, offset } = token;
    if (text === "(") {
      const value = this.#parsePipeline();
      if (!this.#skip(")")) throw new TemplateError('expected ")"', this.#tokens[this.#next]?.offset ?? this.#end);
      const next = this.#tokens[this.#next];
      if (next?.isAdjacent !== true || !/^\.\w/.test(next.text)) return value;
      this.#next++;
      return compileFields(value, next.text);
    }
    if (/^["`]/.test(text)) {
      const literal = parseString(text, offset);
      return () => literal;
    }
    if (/^[-+]?\.?\d/.test(text)) return compileNumber(text, offset);
    if (text === ".") return ({ dot }) => dot;
    if (text.startsWith(".")) return compileFields(({ dot }) => dot, text);
    if (text.startsWith("$")) return compileVariable(text);
    if (text === "true" || text === "false") return () => text === "true";
    if (text === "nil") return () => undefined;
    if (/^[A-Za-z_]/.test(text)) return compileCall(token, []);
    throw new TemplateError(`unexpected ${JSON.stringify(text)}`, offset);
  }

  #skip(text: string): boolean {
    const isNext = this.#tokens[this.#next]?.text === text;
    if (isNext) this.#next++;
    return isNext;
  }
}

function compileCall(
  { text: name, offset }: { readonly text: string; readonly offset: number },
  parameters: Value[],
): Value {
  if (name === "query") return (scope) => scope.query(formatValue(parameters[0]?.(scope)));
  const implementation = Object.hasOwn(FUNCTIONS, name) ? FUNCTIONS[name] : undefined;
  if (implementation === undefined) throw new TemplateError(`function ${JSON.stringify(name)} is not defined`, offset);
  return (scope) => implementation(...parameters.map((parameter) => parameter(scope)));
}

function compileNumber(text: string, offset: number): Value {
  const value = /^[-+]?\d+$/.test(text) ? BigInt(text.replace("+", "")) : Number(text);
  if (Number.isNaN(value)) throw new TemplateError(`${text} is not a number`, offset);
  return () => value;
}

function compileVariable(text: string): Value {
  const [name = "", ...path] = text.split(".");
  const value: Value = ({ variables }) => {
    const result = variables.get(name);
    if (result === undefined) throw new TemplateError(`${UNDEFINED_VARIABLE} ${name}`);
    return result.value;
  };
  return path.length === 0 ? value : compileFields(value, `.${path.join(".")}`);
}

/** Compiles a field access chain. A missing label yields an empty string. */
function compileFields(value: Value, path: string): Value {
  const names = path.slice(1).split(".");
  return (scope) =>
    names.reduce<TemplateValue>((inner, name) => {
      if (isFields(inner) && Object.hasOwn(inner, name)) return inner[name];
      if (isFields(inner) && !("Labels" in inner) && inner[STRUCT] !== true) return "";
      throw new TemplateError(`can't evaluate field ${name}`);
    }, value(scope));
}
