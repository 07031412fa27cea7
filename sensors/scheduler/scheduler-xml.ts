import { getErrorMessage } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { parseTree, type XmlElement } from "../../core/wire/query-port/element.js";
import { CHARACTER_BY_ENTITY } from "../../core/wire/xml/escape.js";

const ERROR_LENGTH_MAX = 120;

/** Names of the elements that are lists or entries, as opposed to fields. These elements may be empty. */
const ENTRY = "Data|Node|Job|Resource_List|resources_used|job_info|queue_info|Queue-List|job_list";
const FIELDS = new RegExp(`(?:<(?!(?:${ENTRY})\\b)([\\w-]+)[^<>]*>[^<]*</\\1>\\s*)+`, "g");

/** Matches users' environment variables, which are not needed here and make up most of Torque's output. */
const VARIABLES = /<Variable_List>[^<]*<\/Variable_List>/g;

/**
 * Placeholder for extracted fields, followed by their index in #extracted. This character never appears in either
 * scheduler's output.
 */
const PLACEHOLDER = "\ue000";

/** Matches escaped characters. Torque writes the control character SO instead of "<". */
const ESCAPED = /&(lt|gt|amp|quot|apos);|\x0e/g;

/**
 * An XML document from Torque or Grid Engine, consisting of lists of flat entries. About 90% of the elements are fields
 * such as <slots>32</slots>. Fields are extracted with a regular expression, which is ten times faster than the XML
 * parser and tolerates Torque's unescaped "&". The XML parser handles only the remaining structure, and checks that the
 * document is complete.
 */
export class SchedulerXml {
  readonly root: XmlElement;
  readonly #extracted: string[] = [];

  /**
   * Parses a document.
   * @throws Error with a one-line reason if it is incomplete or has a different root element
   */
  constructor(text: string, root: string) {
    const stripped = text.replace(VARIABLES, "");
    const entries = stripped.replace(FIELDS, (fields) => `${PLACEHOLDER}${this.#extracted.push(fields) - 1}`);
    try {
      this.root = parseTree(entries.trimStart());
    } catch (error) {
      throw new Error(printable(getErrorMessage(error), ERROR_LENGTH_MAX));
    }
    if (this.root.name !== root) throw new Error(`the output is not a <${root}> document`);
  }

  /**
   * Returns a function that looks up an entry's field by its tag, such as `slots` or `resource name="num_proc"`. The
   * function returns "" for a missing field.
   */
  getFields({ text }: XmlElement): (tag: string) => string {
    const numbers = text.split(PLACEHOLDER).slice(1).map(Number);
    const fields = numbers.map((number) => this.#extracted[number]).join("");
    return (tag) => {
      const plain = fields.indexOf(`<${tag}>`);
      const at = plain < 0 ? fields.indexOf(`<${tag} `) : plain;
      if (at < 0) return "";
      const start = fields.indexOf(">", at) + 1;
      const value = fields.slice(start, fields.indexOf("<", start));
      return value.replace(ESCAPED, (_, name = "lt") => CHARACTER_BY_ENTITY[name] as string).trim();
    };
  }
}
