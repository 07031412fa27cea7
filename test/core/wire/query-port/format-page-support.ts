import { readFileSync } from "node:fs";

export const page = readFileSync("core/wire/query-port/FORMAT.md", "utf8");
/** The fenced code blocks of the page, each with its language. */
export const blocks = [...page.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].map(([, kind, text]) => ({
  kind,
  text: text ?? "",
}));
export const documents = blocks.filter(({ kind }) => kind === "xml").map(({ text }) => text);
