/** Templates in the labels and annotations of rules: Go's text/template, but without definitions of other templates. */
import { parseString } from "../../../core/promql/parse/literals.js";
import { FUNCTIONS } from "./functions.js";
import {
  isFields,
  isList,
  isTrue,
  STRUCT,
  TemplateError,
  type TemplateFields,
  type TemplateValue,
  textOf,
  UNDEFINED,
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
  /** As written, to compare configurations. */
  readonly text: string;
  /** @throws TemplateError for errors that depend on the data */
  readonly fill: (data: TemplateData) => string;
  /** The same with data that does not come from an alert. */
  readonly fillWith: (dot: TemplateFields) => string;
}

interface Scope {
  readonly dot: TemplateValue;
  /** By name, including the $. An inner block has its own copy of the map. */
  readonly variables: Map<string, { value: TemplateValue }>;
  readonly query: (text: string) => TemplateValue;
}

type Value = (scope: Scope) => TemplateValue;
type Block = (scope: Scope) => string;

interface Piece {
  readonly kind: "text" | "action";
  readonly text: string;
  readonly offset: number;
}

const ACTION = /\{\{(?:(-)\s)?((?:"(?:[^"\\\n]|\\.)*"|`[^`]*`|\/\*.*?\*\/|(?!\s-\}\})[^"`])*?)(?:\s(-))?\}\}/gs;
const TOKEN =
  /\s+|(?<token>"(?:[^"\\\n]|\\.)*"|`[^`]*`|[-+]?(?:\d[\w.]*|\.\d+)|\$\w*(?:\.\w+)*|(?:\.\w+)+|[A-Za-z_]\w*|:=|[=|(),.])/gy;

/** @throws TemplateError with the offset of the error */
export function parseTemplate(text: string): Template {
  if (!text.includes("{{")) return { text, fill: () => text, fillWith: () => text };
  const parser = new TemplateParser(piecesOf(text));
  const { block, end } = parser.block();
  if (end !== undefined) throw new TemplateError(`unexpected {{${end.text.trim()}}}`, end.offset);
  const fill = ({ labels, value, externalLabels = {}, externalUrl = "", query = noQuery }: TemplateData) => {
    const named = { $labels: labels, $value: value, $externalLabels: externalLabels, $externalURL: externalUrl };
    const dot = { Labels: labels, Value: value, ExternalLabels: externalLabels, ExternalURL: externalUrl };
    const variables = new Map(Object.entries({ $: dot, ...named }).map(([name, one]) => [name, { value: one }]));
    return block({ dot, variables, query });
  };
  const fillWith = (dot: TemplateFields) => block({ dot, variables: new Map([["$", { value: dot }]]), query: noQuery });
  return { text, fill, fillWith };
}

function noQuery(): never {
  throw new TemplateError("query is not available here");
}

/** Splits a template into text and actions; dashes remove the adjacent whitespace. */
function piecesOf(text: string): Piece[] {
  const pieces: Piece[] = [];
  let end = 0;
  let isTrimmed = false;
  const addText = (to: number, trimsEnd: boolean) => {
    const between = text.slice(end, to);
    const open = between.indexOf("{{");
    if (open >= 0) throw new TemplateError("{{ is not closed with }}", end + open);
    const started = isTrimmed ? between.trimStart() : between;
    pieces.push({ kind: "text", text: trimsEnd ? started.trimEnd() : started, offset: end });
  };
  for (const match of text.matchAll(ACTION)) {
    addText(match.index, match[1] !== undefined);
    const inside = match[2] as string;
    const offset = match.index + match[0].indexOf(inside, 2);
    if (!inside.trim().startsWith("/*")) pieces.push({ kind: "action", text: inside, offset });
    end = match.index + match[0].length;
    isTrimmed = match[3] !== undefined;
  }
  addText(text.length, false);
  return pieces;
}

class TemplateParser {
  readonly #pieces: readonly Piece[];
  #next = 0;

  constructor(pieces: readonly Piece[]) {
    this.#pieces = pieces;
  }

  /** Parses up to the next `else` or `end` that does not belong to an inner block. */
  block(): { readonly block: Block; readonly end: Piece | undefined } {
    const parts: Block[] = [];
    const block: Block = (scope) => parts.map((part) => part(scope)).join("");
    for (;;) {
      const piece = this.#pieces[this.#next++];
      if (piece === undefined) return { block, end: undefined };
      const { kind, text } = piece;
      const word = /^\s*(\w+)?/.exec(text)?.[1];
      if (kind === "text") parts.push(() => text);
      else if (word === "end" || word === "else") return { block, end: piece };
      else if (word === "if" || word === "with" || word === "range") parts.push(this.#control(word, piece));
      else if (
        word === "define" ||
        word === "template" ||
        word === "block" ||
        word === "break" ||
        word === "continue"
      ) {
        throw new TemplateError(`{{${word}}} is not known here`, piece.offset);
      } else parts.push(new ActionParser(piece).statement());
    }
  }

  #control(word: "if" | "with" | "range", piece: Piece): Block {
    const start = piece.text.indexOf(word) + word.length;
    const { names, value } = new ActionParser(piece, start).declaration();
    const { block: body, end } = this.block();
    const otherwise = this.#otherwise(word, piece, end);
    return (outer) => {
      const scope = inner(outer);
      const found = value(scope);
      if (word === "range") {
        const entries = entriesOf(found);
        if (entries.length === 0) return otherwise(scope);
        return entries.map(([key, item]) => body(named(inner(scope, item), names, [key, item]))).join("");
      }
      const filled = named(scope, names, [found]);
      if (!isTrue(found)) return otherwise(filled);
      return body(word === "with" ? { ...filled, dot: found } : filled);
    };
  }

  #otherwise(word: "if" | "with" | "range", start: Piece, end: Piece | undefined): Block {
    if (end === undefined) throw new TemplateError(`{{${word}}} has no {{end}}`, start.offset);
    const match = /^\s*else\b\s*/.exec(end.text);
    if (match === null) return () => "";
    const rest = end.text.slice(match[0].length);
    const chained = /^(if|with)\b/.exec(rest)?.[1] as "if" | "with" | undefined;
    if (chained !== undefined) {
      return this.#control(chained, { ...end, text: rest, offset: end.offset + match[0].length });
    }
    const { block, end: last } = this.block();
    if (last === undefined || !/^\s*end\b/.test(last.text)) {
      throw new TemplateError(`{{${word}}} has no {{end}}`, start.offset);
    }
    return block;
  }
}

function inner(scope: Scope, dot: TemplateValue = scope.dot): Scope {
  return { ...scope, dot, variables: new Map(scope.variables) };
}

/** A single name gets the last value: {{range $item := ...}} */
function named(scope: Scope, names: readonly string[], values: readonly TemplateValue[]): Scope {
  names.forEach((name, i) => {
    scope.variables.set(name, { value: values[values.length - names.length + i] });
  });
  return scope;
}

function entriesOf(value: TemplateValue): readonly (readonly [TemplateValue, TemplateValue])[] {
  if (isList(value)) return value.map((item, i) => [BigInt(i), item] as const);
  if (isFields(value)) return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  if (value === undefined) return [];
  throw new TemplateError(`range can't iterate over ${textOf(value)}`);
}

/** Parses the content of one pair of braces. */
class ActionParser {
  readonly #tokens: { readonly text: string; readonly offset: number; readonly isTight: boolean }[] = [];
  readonly #end: number;
  #next = 0;

  constructor({ text, offset }: Piece, start = 0) {
    this.#end = offset + text.length;
    TOKEN.lastIndex = start;
    let isTight = false;
    while (TOKEN.lastIndex < text.length) {
      const at = TOKEN.lastIndex;
      const match = TOKEN.exec(text);
      if (match === null) throw new TemplateError(`unexpected ${JSON.stringify(text[at])}`, offset + at);
      const token = match.groups?.["token"];
      if (token !== undefined) this.#tokens.push({ text: token, offset: offset + at, isTight });
      isTight = token !== undefined;
    }
  }

  /** A pipeline whose result is printed, or an assignment. */
  statement(): Block {
    const [name, sign] = [this.#tokens[0]?.text ?? "", this.#tokens[1]?.text];
    if (sign === "=" && name.startsWith("$")) {
      this.#next = 2;
      const value = this.#whole();
      return (scope) => {
        const variable = scope.variables.get(name);
        if (variable === undefined) throw new TemplateError(`${UNDEFINED} ${name}`);
        variable.value = value(scope);
        return "";
      };
    }
    const { names, value } = this.declaration();
    if (names.length === 0) return (scope) => textOf(value(scope));
    return (scope) => {
      named(scope, names, [value(scope)]);
      return "";
    };
  }

  /** `$i, $item := pipeline`, or the pipeline alone. */
  declaration(): { readonly names: readonly string[]; readonly value: Value } {
    const sign = this.#tokens.findIndex(({ text }) => text === ":=");
    const names = this.#tokens.slice(0, Math.max(sign, 0)).filter(({ text }) => text !== ",");
    const wrong = names.find(({ text }) => !/^\$\w+$/.test(text));
    if (wrong !== undefined) throw new TemplateError(`expected a variable, found ${wrong.text}`, wrong.offset);
    this.#next = sign + 1;
    return { names: names.map(({ text }) => text), value: this.#whole() };
  }

  #whole(): Value {
    const value = this.#pipeline();
    const rest = this.#tokens[this.#next];
    if (rest !== undefined) throw new TemplateError(`unexpected ${JSON.stringify(rest.text)}`, rest.offset);
    return value;
  }

  /** Each command's result is the last argument of the next one. */
  #pipeline(): Value {
    let value = this.#command(undefined);
    while (this.#skip("|")) value = this.#command(value);
    return value;
  }

  #command(piped: Value | undefined): Value {
    const first = this.#tokens[this.#next];
    if (first === undefined) throw new TemplateError("expected a value", this.#end);
    if (!/^[A-Za-z_]/.test(first.text) || /^(?:true|false|nil)$/.test(first.text)) {
      if (piped !== undefined) throw new TemplateError("expected a function after |", first.offset);
      return this.#operand();
    }
    this.#next++;
    const parameters = this.#parameters();
    if (piped !== undefined) parameters.push(piped);
    return call(first, parameters);
  }

  #parameters(): Value[] {
    const parameters: Value[] = [];
    while (this.#next < this.#tokens.length && !/^[|),]$/.test(this.#tokens[this.#next]?.text ?? "")) {
      parameters.push(this.#operand());
    }
    return parameters;
  }

  #operand(): Value {
    const token = this.#tokens[this.#next++];
    if (token === undefined) throw new TemplateError("expected a value", this.#end);
    const { text, offset } = token;
    if (text === "(") {
      const value = this.#pipeline();
      if (!this.#skip(")")) throw new TemplateError('expected ")"', this.#tokens[this.#next]?.offset ?? this.#end);
      const next = this.#tokens[this.#next];
      if (next?.isTight !== true || !/^\.\w/.test(next.text)) return value;
      this.#next++;
      return fields(value, next.text);
    }
    if (/^["`]/.test(text)) {
      const literal = parseString(text, offset);
      return () => literal;
    }
    if (/^[-+]?\.?\d/.test(text)) return numberLiteral(text, offset);
    if (text === ".") return ({ dot }) => dot;
    if (text.startsWith(".")) return fields(({ dot }) => dot, text);
    if (text.startsWith("$")) return variable(text);
    if (text === "true" || text === "false") return () => text === "true";
    if (text === "nil") return () => undefined;
    if (/^[A-Za-z_]/.test(text)) return call(token, []);
    throw new TemplateError(`unexpected ${JSON.stringify(text)}`, offset);
  }

  #skip(text: string): boolean {
    const isNext = this.#tokens[this.#next]?.text === text;
    if (isNext) this.#next++;
    return isNext;
  }
}

function call({ text: name, offset }: { readonly text: string; readonly offset: number }, parameters: Value[]): Value {
  if (name === "query") return (scope) => scope.query(textOf(parameters[0]?.(scope)));
  const known = Object.hasOwn(FUNCTIONS, name) ? FUNCTIONS[name] : undefined;
  if (known === undefined) throw new TemplateError(`function ${JSON.stringify(name)} is not known`, offset);
  return (scope) => known(...parameters.map((parameter) => parameter(scope)));
}

function numberLiteral(text: string, offset: number): Value {
  const value = /^[-+]?\d+$/.test(text) ? BigInt(text.replace("+", "")) : Number(text);
  if (Number.isNaN(value)) throw new TemplateError(`${text} is not a number`, offset);
  return () => value;
}

function variable(text: string): Value {
  const [name = "", ...path] = text.split(".");
  const value: Value = ({ variables }) => {
    const found = variables.get(name);
    if (found === undefined) throw new TemplateError(`${UNDEFINED} ${name}`);
    return found.value;
  };
  return path.length === 0 ? value : fields(value, `.${path.join(".")}`);
}

/** A missing label is an empty text. */
function fields(value: Value, path: string): Value {
  const names = path.slice(1).split(".");
  return (scope) =>
    names.reduce<TemplateValue>((inner, name) => {
      if (isFields(inner) && Object.hasOwn(inner, name)) return inner[name];
      if (isFields(inner) && !("Labels" in inner) && inner[STRUCT] !== true) return "";
      throw new TemplateError(`can't evaluate field ${name}`);
    }, value(scope));
}
