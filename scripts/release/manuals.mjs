/** Generates man pages and shell completion from the output of `--help`, so that they always stay in sync with it. */

/** @typedef {{ term: string, text: string }} Entry */

/**
 * Splits a help text into paragraphs.
 * @param {string} help
 * @returns {{ title: string, lines: string[] }[]} the title is "" unless the first line is like "Options:"
 */
function parseParagraphs(help) {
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

/**
 * Parses the lines of a two-column table.
 * @param {readonly string[]} lines
 * @returns {Entry[]}
 */
function parseEntries(lines) {
  return lines
    .join("\n")
    .replaceAll(/\n {3,}/g, " ")
    .split("\n")
    .map((line) => {
      const [term = "", ...text] = line.trim().split(/ {2,}/);
      return { term, text: text.join(" ") };
    });
}

/**
 * Returns the entries under one heading of a help text.
 * @param {string} help
 * @param {string} title
 * @returns {Entry[]}
 */
function parseSection(help, title) {
  return parseParagraphs(help).flatMap((paragraph) => (paragraph.title === title ? parseEntries(paragraph.lines) : []));
}

/** Titles of the paragraphs that do not list commands. */
const NON_COMMAND_TITLES = ["", "USAGE", "ARGUMENTS", "OPTIONS", "EXAMPLES"];

/**
 * Lists the commands under all headings of a help text.
 * @param {string} help
 * @returns {{ name: string, summary: string }[]}
 */
export function parseCommands(help) {
  return parseParagraphs(help)
    .filter(({ title }) => !NON_COMMAND_TITLES.includes(title))
    .flatMap(({ lines }) => parseEntries(lines))
    .map(({ term, text }) => ({ name: term.split(" ")[0] ?? "", summary: text }))
    .filter(({ name }) => /^\w/.test(name));
}

/**
 * Escapes text for roff.
 * @param {string} text
 */
const escapeRoff = (text) => text.replaceAll("\\", "\\e").replaceAll("-", "\\-").replace(/^[.']/, "\\&$&");

/**
 * Converts a help text to a man page in roff format.
 * @param {{ name: string, summary: string, help: string, seeAlso: readonly string[] }} page
 * @param {{ version: string, date: string }} release its date is formatted like 2026-12-25
 */
export function formatManPage({ name, summary, help, seeAlso }, { version, date }) {
  const lines = [
    `.TH ${name.toUpperCase()} 1 ${date} "Grate ${version}"`,
    ".SH NAME",
    `${name} \\- ${escapeRoff(summary)}`,
  ];
  let heading = "";
  for (const { title, lines: body } of parseParagraphs(help)) {
    const next = title === "USAGE" ? "SYNOPSIS" : title || (heading === "SYNOPSIS" ? "DESCRIPTION" : heading);
    lines.push(next === heading ? ".PP" : `.SH ${next}`);
    heading = next;
    if (title === "" && !body.some((line) => line.startsWith(" "))) lines.push(...body.map(escapeRoff));
    else if (["", "USAGE"].includes(title)) lines.push(".nf", ...body.map((line) => escapeRoff(line.trim())), ".fi");
    else
      lines.push(
        ...parseEntries(body).flatMap(({ term, text }) => [
          ".TP",
          `\\fB${escapeRoff(term)}\\fR`,
          escapeRoff(text) || "\\&",
        ]),
      );
  }
  return `${[...lines, ".SH SEE ALSO", seeAlso.map((other) => `\\fB${other}\\fR(1)`).join(", ")].join("\n")}\n`;
}

/**
 * Extracts the choices from the description of an option or argument.
 * @param {string} text
 * @returns {string[]}
 */
function parseChoices(text) {
  const [list = ""] = /(?<=choices: )(?:"[\w-]+"(?:, )?)+/.exec(text) ?? [];
  return list.match(/[\w-]+/g) ?? [];
}

/**
 * Generates a bash script that completes commands, options and their choices, and falls back to file names.
 * @param {ReadonlyMap<string, string>} helpTexts the help text of each command
 */
export function generateBashCompletion(helpTexts) {
  const cases = [...helpTexts].flatMap(([command, help]) => {
    const options = parseSection(help, "OPTIONS").map(({ term, text }) => ({
      term,
      text,
      flags: term.match(/(?<!\w)--?\w[\w-]*/g) ?? [],
    }));
    // An optional value, as in --wait [service], is completed only if the current word does not look like an option.
    const listValueCases = (/** @type {"<" | "["} */ bracket) =>
      options
        .filter(({ term }) => term.includes(bracket))
        .map(({ flags, text }) => [flags.map((flag) => `${command}:${flag}:*`).join("|"), parseChoices(text)]);
    const words = [
      ...parseSection(help, "ARGUMENTS").flatMap(({ text }) => parseChoices(text)),
      ...parseCommands(help).map(({ name }) => name),
    ];
    const flags = options.flatMap(({ flags }) => flags.filter((flag) => flag.startsWith("--")));
    return [
      ...listValueCases("<"),
      [`${command}:*:-*`, flags],
      ...listValueCases("["),
      [`${command}:${command}:*`, words],
    ];
  });
  return `# Generated from "grate --help". For zsh, first run: autoload -U bashcompinit && bashcompinit
_grate() {
  local word=\${COMP_WORDS[COMP_CWORD]} words=
  case $COMP_CWORD in 1) words="${[...helpTexts.keys()].join(" ")} --help --version" ;; esac
  case \${COMP_WORDS[1]}:\${COMP_WORDS[COMP_CWORD - 1]}:$word in
${cases.map(([pattern, words]) => `    ${pattern}) words="${/** @type {string[]} */ (words).join(" ")}" ;;`).join("\n")}
  esac
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _grate grate
`;
}
