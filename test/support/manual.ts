/**
 * Reads the code blocks in docs/admin, so that tests can run them. A section is named like a link to it:
 * "docs/admin/install.md#secrets".
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const MANUAL = join(import.meta.dirname, "../../docs/admin");

const toAnchor = (heading: string) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, "")
    .replaceAll(" ", "-");

function listBlocks(language: string): { readonly section: string; readonly text: string }[] {
  return readdirSync(MANUAL).flatMap((file) => {
    const parts = readFileSync(join(MANUAL, file), "utf8").matchAll(/^#+ ([^\n]*)|^( *)```(\w*)\n(.*?)^\2```$/gms);
    let section = file;
    return [...parts].flatMap(([, heading, indent, tag, body = ""]) => {
      if (heading !== undefined) section = `docs/admin/${file}#${toAnchor(heading)}`;
      return tag === language ? [{ section, text: body.replaceAll(new RegExp(`^${indent}`, "gm"), "") }] : [];
    });
  });
}

/** Lists the sections that have a code block in the given language. */
export function listSections(language: string): string[] {
  return [...new Set(listBlocks(language).map(({ section }) => section))];
}

/** Returns a section's code blocks in the given language, without those of its subsections. */
export function readBlocks(section: string, language: string): string[] {
  return listBlocks(language).flatMap((block) => (block.section === section ? [block.text] : []));
}
