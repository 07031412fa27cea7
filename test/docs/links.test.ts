/** Checks that all link targets in the documentation exist, as well as all documents referenced from the code. */
import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import {
  DOCUMENTS,
  type Document,
  type Excerpt,
  FILES,
  findAll,
  findInlineCode,
  formatExcerpt,
  parseDocument,
  SOURCES,
} from "./documents.js";

/** Finds the targets of relative links and images, in both Markdown and HTML syntax. */
function findLinks({ file, prose }: Document): Excerpt[] {
  const text = prose.replaceAll(/`[^`\n]*`/g, "code");
  return [/\]\(<?([^\s)>]+)/g, /^\[[^\]]+\]: +(\S+)/gm, /<(?:a|img|source)\b[^>]*\b(?:href|src|srcset)="([^"]+)"/g]
    .flatMap((pattern) => findAll({ file, line: 1, text }, pattern))
    .filter((link) => !/^[a-z]+:/.test(link.text));
}

/** Returns the anchors that GitHub generates for a document's headings. */
function listAnchors({ prose }: Document): string[] {
  const counts = new Map<string, number>();
  return [...prose.matchAll(/^#+ +(.+)$/gm)].map(([, heading = ""]) => {
    const slug = heading
      .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-");
    const count = counts.get(slug) ?? 0;
    counts.set(slug, count + 1);
    return count === 0 ? slug : `${slug}-${count}`;
  });
}

const ANCHORS = new Map(DOCUMENTS.map((document) => [document.file, listAnchors(document)]));

/**
 * Checks whether a link target exists.
 * @param target a path relative to the project root, with or without an anchor
 */
function targetExists(target: string): boolean {
  const [path = "", anchor] = target.split("#");
  return anchor === undefined ? existsSync(path) : ANCHORS.get(path)?.includes(anchor) === true;
}

function resolveLink({ file, text }: Excerpt): string {
  if (text.startsWith("#")) return `${file}${text}`;
  // The release copies this document to the root of the tarball.
  const folder = file === "scripts/release/tarball/README.md" ? "." : dirname(file);
  return join(folder, decodeURI(text));
}

/** Checks whether a path exists relative to the file that mentions it, or to any of that file's parent directories. */
function existsNearby({ file, text }: Excerpt): boolean {
  const folder = dirname(file);
  return targetExists(join(folder, text)) || (folder !== "." && existsNearby({ file: folder, line: 0, text }));
}

/** Matches documents that exist only in build and release output. */
const BUILD_OUTPUTS = /(?:LICENSES|NOTES|package\/README|grate-sensor\/README)\.md$/;

test("finds links and anchors outside of code", () => {
  const markdown = "# A `b`, c\n[x](x.md#y) ![](i.png) [z](https://z) `[no](no)`\n```sh\n# [no](no)\n```\n## A b c\n";
  const document = parseDocument("a.md", markdown);
  expect(findLinks(document).map(formatExcerpt)).toEqual(["a.md:2: x.md#y", "a.md:2: i.png"]);
  expect(listAnchors(document)).toEqual(["a-b-c", "a-b-c-1"]);
});

test("every link and image points to an existing file and heading", () => {
  const links = DOCUMENTS.flatMap(findLinks);
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter((link) => !targetExists(resolveLink(link))).map(formatExcerpt)).toEqual([]);
});

test("docs/README.md links to every page in docs/", () => {
  const linked = DOCUMENTS.filter(({ file }) => file === "docs/README.md")
    .flatMap(findLinks)
    .map((link) => resolveLink(link).split("#")[0]);
  const pages = FILES.filter((file) => /^docs\/.*\.md$/.test(file) && file !== "docs/README.md");
  expect(pages).toContain("docs/reference/metrics.md");
  expect(pages.filter((page) => !linked.includes(page))).toEqual([]);
});

test("every document mentioned in code, unit files and samples exists", () => {
  // A mention must not be part of a URL, an absolute path, a pattern or a template.
  const mention = /(?<![\w./*}-])(?:[\w.-]+\/)*[\w-]+\.md\b(?:#[\w-]+)?|(?<![\w./-])docs\/[\w./-]*\w(?:#[\w-]+)?/g;
  const mentions = SOURCES.flatMap((source) => findAll(source, mention)).filter(
    ({ file, text }) => !(file.startsWith("scripts/") && BUILD_OUTPUTS.test(text)) && !text.endsWith("/NAME.md"),
  );
  expect(mentions.length).toBeGreaterThan(20);
  // Links in the generator scripts are relative to the generated pages.
  const isPageLink = ({ file, text }: Excerpt) =>
    file.startsWith("scripts/reference/") && targetExists(join("docs/reference", text));
  expect(mentions.filter((found) => !existsNearby(found) && !isPageLink(found)).map(formatExcerpt)).toEqual([]);
});

test("every repository path in a document's inline code exists", () => {
  const topFolders = new Set(FILES.filter((file) => file.includes("/")).map((file) => file.split("/")[0]));
  const paths = DOCUMENTS.flatMap(findInlineCode).filter(
    ({ text }) => /^[\w.-]+\/[\w./*-]*$/.test(text) && topFolders.has(text.split("/")[0]),
  );
  expect(paths.length).toBeGreaterThan(50);
  const matchesAnyFile = ({ text }: Excerpt) => {
    // An asterisk or NAME stands for any name.
    const pattern = new RegExp(`^${text.replaceAll(".", "\\.").replaceAll(/\*+|\bNAME\b/g, "[^/]*")}(?:$|(?<=/)|/)`);
    return FILES.some((file) => pattern.test(file));
  };
  expect(paths.filter((path) => !existsNearby(path) && !matchesAnyFile(path)).map(formatExcerpt)).toEqual([]);
});

test("ARCHITECTURE.md is at most 8,000 bytes long", () => {
  expect(statSync("ARCHITECTURE.md").size).toBeLessThanOrEqual(8_000);
});
