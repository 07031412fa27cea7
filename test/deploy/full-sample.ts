import { readFileSync } from "node:fs";

/** Returns the sample configuration with all commented-out settings enabled. */
export function readFullSample(): string {
  // Distinguish prose comments from commented-out settings. Prose begins with a capital letter or ends a sentence;
  // deeply indented text always belongs to a setting.
  return readFileSync("deploy/grate.yaml", "utf8")
    .split("\n")
    .map(
      (line) =>
        /^( *)# ( *(?:- )?(?:[a-z@-]+:(?: .*)?|[A-Z][a-z]+: http.*|\{.*)| {6,}.*)$/.exec(line)?.slice(1).join("") ??
        line,
    )
    .join("\n")
    .replace("trigger-files: [", "trigger-files: [] # [")
    .replaceAll(/^( *)# ((?:user|password): )/gm, "$1$2");
}
