/**
 * Lists the project's files and parses its Markdown documents. Does not use git, so that it also works in a tarball.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Matches paths that npm, git, builds and tests create. */
const GENERATED_PATHS = /^(?:\.git|dist\.new|coverage|release|test-results)$|(?:^|\/)(?:node_modules|dist)$/;

function listFiles(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (GENERATED_PATHS.test(path)) return [];
    return entry.isDirectory() ? listFiles(path) : entry.isFile() ? [path] : [];
  });
}

/** Paths of all files, relative to the project root. */
export const FILES: readonly string[] = listFiles(".").sort();

/** A section of a file. */
export interface Excerpt {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

export interface CodeBlock extends Excerpt {
  /** The language tag after the opening code fence. */
  readonly language: string;
}

export interface Document {
  readonly file: string;
  /** The text with all code blocks replaced by empty lines. */
  readonly prose: string;
  readonly blocks: readonly CodeBlock[];
}

/** Splits Markdown into prose and fenced code blocks. */
export function parseDocument(file: string, markdown: string): Document {
  const blocks: CodeBlock[] = [];
  const fenced = /^( *)(`{3,})(\w*).*\n([\s\S]*?)^ *\2 *$/gm;
  const prose = markdown.replaceAll(
    fenced,
    (all, indent: string, _, language: string, body: string, offset: number) => {
      const text = body.replaceAll(new RegExp(`^${indent}`, "gm"), "");
      blocks.push({ file, line: countLines(markdown, offset) + 1, language, text });
      return all.replaceAll(/./g, "");
    },
  );
  return { file, prose, blocks };
}

export const DOCUMENTS: readonly Document[] = FILES.filter((file) => file.endsWith(".md")).map((file) =>
  parseDocument(file, readFileSync(file, "utf8")),
);

/** Source code, unit files, scripts and samples, excluding recorded data and these tests. */
export const SOURCES: readonly Excerpt[] = FILES.filter(
  (file) =>
    !/\.(?:md|png|ttf|woff2?|gz|rrd|tsbuildinfo)$|^package-lock\.json$|(?:^|\/)fixtures\/|^test\/docs\//.test(file),
).map((file) => ({ file, line: 1, text: readFileSync(file, "utf8") }));

/**
 * Finds all matches of a global pattern in an excerpt. Each result is the first capture group, or the whole match if
 * there is no group.
 */
export function findAll({ file, line, text }: Excerpt, pattern: RegExp): Excerpt[] {
  return [...text.matchAll(pattern)].map((match) => ({
    file,
    line: line - 1 + countLines(text, match.index),
    text: match[1] ?? match[0],
  }));
}

/** Finds the inline code in a document. Wrapped code is joined into one line. */
export function findInlineCode({ file, prose }: Document): Excerpt[] {
  return findAll({ file, line: 1, text: prose }, /`((?:[^`\n]|\n(?!\n))+)`/g).map((code) => ({
    ...code,
    text: code.text.replaceAll(/\n */g, " "),
  }));
}

/** Formats an excerpt for a test failure message. */
export function formatExcerpt({ file, line, text }: Excerpt): string {
  return `${file}:${line}: ${text}`;
}

function countLines(text: string, offset: number): number {
  return text.slice(0, offset).split("\n").length;
}
