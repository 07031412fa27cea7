/// <reference types="vite/types/importMeta.d.ts" />
/**
 * The runbooks of built-in triggers. They are bundled with the program, because a machine room may have no internet
 * access.
 */

const RUNBOOK_FILES = import.meta.glob<string>("./*.md", { eager: true, query: "?raw", import: "default" });

/** The Markdown source of each runbook, keyed by trigger name. */
export const RUNBOOKS: ReadonlyMap<string, string> = new Map(
  Object.entries(RUNBOOK_FILES).map(([path, text]) => [path.slice("./".length, -".md".length), text]),
);

/** Returns the first sentence of a runbook, which describes the problem. */
export function getRunbookSummary(runbook: string): string {
  const [, paragraph = ""] = runbook.split("\n\n");
  return paragraph.replaceAll("\n", " ").replace(/\. .*/, ".");
}
