/** Generates man pages and shell completion from the output of `--help`, so that they cannot disagree with it. */

/** @typedef {{ term: string, text: string }} Entry */

/**
 * @param {string} help
 * @returns {{ title: string, lines: string[] }[]} paragraphs; the title is "" unless the first line is like "Options:"
 */
function paragraphsOf(help) {
  return help
    .trim()
    .split(/\n\n+/)
    .map((paragraph) => {
      const [first = "", ...others] = paragraph.split("\n");
      const [, title = "", rest = ""] = /^(usage|\w+(?: \w+){0,3}(?=:$)):\s*(.*)$/i.exec(first) ?? [];
      if (title === "") return { title, lines: [first, ...others] };
      return { title: title.toUpperCase(), lines: rest === "" ? others : [rest, ...others] };
    });
}

/** @param {readonly string[]} lines of a table with two columns @returns {Entry[]} */
function entriesOf(lines) {
  return lines
    .join("\n")
    .replaceAll(/\n {3,}/g, " ")
    .split("\n")
    .map((line) => {
      const [term = "", ...text] = line.trim().split(/ {2,}/);
      return { term, text: text.join(" ") };
    });
}

/** @param {string} help @param {string} title @returns {Entry[]} */
function section(help, title) {
  return paragraphsOf(help).flatMap((paragraph) => (paragraph.title === title ? entriesOf(paragraph.lines) : []));
}

/** Titles of the paragraphs that do not list commands. */
const OTHER_TITLES = ["", "USAGE", "ARGUMENTS", "OPTIONS", "EXAMPLES"];

/**
 * Lists the commands under all headings of a help text.
 * @param {string} help
 * @returns {{ name: string, summary: string }[]}
 */
export function commandsOf(help) {
  return paragraphsOf(help)
    .filter(({ title }) => !OTHER_TITLES.includes(title))
    .flatMap(({ lines }) => entriesOf(lines))
    .map(({ term, text }) => ({ name: term.split(" ")[0] ?? "", summary: text }))
    .filter(({ name }) => /^\w/.test(name));
}

/** @param {string} text */
const roff = (text) => text.replaceAll("\\", "\\e").replaceAll("-", "\\-").replace(/^[.']/, "\\&$&");

/**
 * @param {{ name: string, summary: string, help: string, seeAlso: readonly string[] }} page
 * @param {{ version: string, date: string }} release the date as in 2026-12-25
 */
export function manPage({ name, summary, help, seeAlso }, { version, date }) {
  const lines = [`.TH ${name.toUpperCase()} 1 ${date} "Grate ${version}"`, ".SH NAME", `${name} \\- ${roff(summary)}`];
  let heading = "";
  for (const { title, lines: body } of paragraphsOf(help)) {
    const next = title === "USAGE" ? "SYNOPSIS" : title || (heading === "SYNOPSIS" ? "DESCRIPTION" : heading);
    lines.push(next === heading ? ".PP" : `.SH ${next}`);
    heading = next;
    if (title === "" && !body.some((line) => line.startsWith(" "))) lines.push(...body.map(roff));
    else if (["", "USAGE"].includes(title)) lines.push(".nf", ...body.map((line) => roff(line.trim())), ".fi");
    else
      lines.push(...entriesOf(body).flatMap(({ term, text }) => [".TP", `\\fB${roff(term)}\\fR`, roff(text) || "\\&"]));
  }
  return `${[...lines, ".SH SEE ALSO", seeAlso.map((other) => `\\fB${other}\\fR(1)`).join(", ")].join("\n")}\n`;
}

/** @param {string} text @returns {string[]} */
function choicesOf(text) {
  const [list = ""] = /(?<=choices: )(?:"[\w-]+"(?:, )?)+/.exec(text) ?? [];
  return list.match(/[\w-]+/g) ?? [];
}

/**
 * Completes commands, options and their choices; bash completes file names where nothing else fits.
 * @param {ReadonlyMap<string, string>} helps by command
 */
export function bashCompletion(helps) {
  const cases = [...helps].flatMap(([command, help]) => {
    const options = section(help, "OPTIONS").map(({ term, text }) => ({
      term,
      text,
      flags: term.match(/(?<!\w)--?\w[\w-]*/g) ?? [],
    }));
    // An optional value, as in --wait [service], is completed only if the word does not begin like an option.
    const values = (/** @type {"<" | "["} */ bracket) =>
      options
        .filter(({ term }) => term.includes(bracket))
        .map(({ flags, text }) => [flags.map((flag) => `${command}:${flag}:*`).join("|"), choicesOf(text)]);
    const words = [
      ...section(help, "ARGUMENTS").flatMap(({ text }) => choicesOf(text)),
      ...commandsOf(help).map(({ name }) => name),
    ];
    const flags = options.flatMap(({ flags }) => flags.filter((flag) => flag.startsWith("--")));
    return [...values("<"), [`${command}:*:-*`, flags], ...values("["), [`${command}:${command}:*`, words]];
  });
  return `# Generated from "grate --help". For zsh, first run: autoload -U bashcompinit && bashcompinit
_grate() {
  local word=\${COMP_WORDS[COMP_CWORD]} words=
  case $COMP_CWORD in 1) words="${[...helps.keys()].join(" ")} --help --version" ;; esac
  case \${COMP_WORDS[1]}:\${COMP_WORDS[COMP_CWORD - 1]}:$word in
${cases.map(([pattern, words]) => `    ${pattern}) words="${/** @type {string[]} */ (words).join(" ")}" ;;`).join("\n")}
  esac
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _grate grate
`;
}
