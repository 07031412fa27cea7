/**
 * The XML of Torque and Grid Engine: lists of flat entries. Nine out of ten elements are fields, such as <slots>32</slots>, for
 * which an XML parser takes ten times as long as a pattern. So the parser gets only the entries, and checks that the document
 * is complete. It would fail on fields anyway, because Torque does not escape "&".
 */
import { messageOf } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { parseTree, type XmlElement } from "../../core/wire/query-port/element.js";
import { CHARACTERS } from "../../core/wire/xml/escape.js";

const FAULT_LENGTH_MAX = 120;

/** Lists and entries, which may be empty. */
const ENTRY = "Data|Node|Job|Resource_List|resources_used|job_info|queue_info|Queue-List|job_list";
const FIELDS = new RegExp(`(?:<(?!(?:${ENTRY})\\b)([\\w-]+)[^<>]*>[^<]*</\\1>\\s*)+`, "g");

/** Environment variables of users, which are not needed here, make up most of Torque's answer. */
const VARIABLES = /<Variable_List>[^<]*<\/Variable_List>/g;

/** Marks where fields were removed, followed by their index; neither scheduler uses this character. */
const TAKEN = "\ue000";

/** Torque writes the control character SO instead of "<". */
const ESCAPED = /&(lt|gt|amp|quot|apos);|\x0e/g;

export class SchedulerXml {
  readonly top: XmlElement;
  readonly #taken: string[] = [];

  /** @throws Error with a one-line reason if the document is incomplete or has another top element */
  constructor(text: string, top: string) {
    const asked = text.replace(VARIABLES, "");
    const entries = asked.replace(FIELDS, (fields) => `${TAKEN}${this.#taken.push(fields) - 1}`);
    try {
      this.top = parseTree(entries.trimStart());
    } catch (error) {
      throw new Error(printable(messageOf(error), FAULT_LENGTH_MAX));
    }
    if (this.top.name !== top) throw new Error(`the answer is not a <${top}> document`);
  }

  /** @returns the value of a field by its tag, such as `slots` or `resource name="num_proc"`; "" if there is none */
  fieldsOf({ text }: XmlElement): (tag: string) => string {
    const numbers = text.split(TAKEN).slice(1).map(Number);
    const fields = numbers.map((number) => this.#taken[number]).join("");
    return (tag) => {
      const plain = fields.indexOf(`<${tag}>`);
      const at = plain < 0 ? fields.indexOf(`<${tag} `) : plain;
      if (at < 0) return "";
      const start = fields.indexOf(">", at) + 1;
      const value = fields.slice(start, fields.indexOf("<", start));
      return value.replace(ESCAPED, (_, name = "lt") => CHARACTERS[name] as string).trim();
    };
  }
}
