/** Everything that the documents point to must exist, and so must the documents that the code points to. */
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

/** Finds the targets of relative links and images, in Markdown's syntax and in HTML. */
function findLinks({ file, prose }: Document): Excerpt[] {
  const text = prose.replaceAll(/`[^`\n]*`/g, "code");
  return [/\]\(<?([^\s)>]+)/g, /^\[[^\]]+\]: +(\S+)/gm, /<(?:a|img|source)\b[^>]*\b(?:href|src|srcset)="([^"]+)"/g]
    .flatMap((pattern) => findAll({ file, line: 1, text }, pattern))
    .filter((link) => !/^[a-z]+:/.test(link.text));
}

/** Returns the anchors that GitHub gives to the headings of a document. */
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

/** @param target a path from the root of the project, with or without an anchor */
function exists(target: string): boolean {
  const [path = "", anchor] = target.split("#");
  return anchor === undefined ? existsSync(path) : ANCHORS.get(path)?.includes(anchor) === true;
}

function resolveLink({ file, text }: Excerpt): string {
  if (text.startsWith("#")) return `${file}${text}`;
  // The release copies this document to the root of the tarball.
  const folder = file === "scripts/release/tarball/README.md" ? "." : dirname(file);
  return join(folder, decodeURI(text));
}

/** Whether a path exists relative to the file that mentions it, or to any folder above that file. */
function existsNearby({ file, text }: Excerpt): boolean {
  const folder = dirname(file);
  return exists(join(folder, text)) || (folder !== "." && existsNearby({ file: folder, line: 0, text }));
}

/** Documents that exist only in the output of the build and the release. */
const WRITTEN_BY_BUILDS = /(?:LICENSES|NOTES|package\/README|grate-sensor\/README)\.md$/;

test("finds links and anchors, except in code", () => {
  const markdown = "# A `b`, c\n[x](x.md#y) ![](i.png) [z](https://z) `[no](no)`\n```sh\n# [no](no)\n```\n## A b c\n";
  const document = parseDocument("a.md", markdown);
  expect(findLinks(document).map(formatExcerpt)).toEqual(["a.md:2: x.md#y", "a.md:2: i.png"]);
  expect(listAnchors(document)).toEqual(["a-b-c", "a-b-c-1"]);
});

test("every link and image in a document leads to an existing file and heading", () => {
  const links = DOCUMENTS.flatMap(findLinks);
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter((link) => !exists(resolveLink(link))).map(formatExcerpt)).toEqual([]);
});

test("docs/README.md links to every page in docs/", () => {
  const linked = DOCUMENTS.filter(({ file }) => file === "docs/README.md")
    .flatMap(findLinks)
    .map((link) => resolveLink(link).split("#")[0]);
  const pages = FILES.filter((file) => /^docs\/.*\.md$/.test(file) && file !== "docs/README.md");
  expect(pages).toContain("docs/reference/metrics.md");
  expect(pages.filter((page) => !linked.includes(page))).toEqual([]);
});

test("every document that code, units and samples mention exists", () => {
  // Not a part of a URL, an absolute path, a pattern or a template.
  const mention = /(?<![\w./*}-])(?:[\w.-]+\/)*[\w-]+\.md\b(?:#[\w-]+)?|(?<![\w./-])docs\/[\w./-]*\w(?:#[\w-]+)?/g;
  const mentions = SOURCES.flatMap((source) => findAll(source, mention)).filter(
    ({ file, text }) => !(file.startsWith("scripts/") && WRITTEN_BY_BUILDS.test(text)) && !text.endsWith("/NAME.md"),
  );
  expect(mentions.length).toBeGreaterThan(20);
  // The generators write links that are relative to their pages.
  const isLinkOfPage = ({ file, text }: Excerpt) =>
    file.startsWith("scripts/reference/") && exists(join("docs/reference", text));
  expect(mentions.filter((found) => !existsNearby(found) && !isLinkOfPage(found)).map(formatExcerpt)).toEqual([]);
});

test("every path of the repository in a document's inline code exists", () => {
  const topFolders = new Set(FILES.filter((file) => file.includes("/")).map((file) => file.split("/")[0]));
  const paths = DOCUMENTS.flatMap(findInlineCode).filter(
    ({ text }) => /^[\w.-]+\/[\w./*-]*$/.test(text) && topFolders.has(text.split("/")[0]),
  );
  expect(paths.length).toBeGreaterThan(50);
  const matchesAnyFile = ({ text }: Excerpt) => {
    // A star and NAME stand for any name.
    const pattern = new RegExp(`^${text.replaceAll(".", "\\.").replaceAll(/\*+|\bNAME\b/g, "[^/]*")}(?:$|(?<=/)|/)`);
    return FILES.some((file) => pattern.test(file));
  };
  expect(paths.filter((path) => !existsNearby(path) && !matchesAnyFile(path)).map(formatExcerpt)).toEqual([]);
});

test("ARCHITECTURE.md has at most 8,000 bytes", () => {
  expect(statSync("ARCHITECTURE.md").size).toBeLessThanOrEqual(8_000);
});
