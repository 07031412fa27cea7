import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { getErrorMessage } from "../../core/base/errors.js";
import { readTextFile } from "../../core/base/read-text-file.js";
import { expandGlob } from "../../core/config/config-files.js";
import { detectWrongFile } from "./parse/wrong-file.js";
import type { LocatedSetting, ParseSettings, SkippedLine } from "./setting.js";

/** Maximum file size. A slurm.conf that lists 10,000 nodes individually is about 1 MB. */
const FILE_BYTES_MAX = 8 * 2 ** 20;
/** Maximum number of files to read. Additional files are skipped. */
const FILES_MAX = 200;

export interface ReadResult {
  /** The settings in file order, followed by the settings from included files. */
  readonly settings: readonly LocatedSetting[];
  readonly skipped: readonly SkippedLine[];
}

/**
 * Reads a Ganglia or Slurm configuration file and the files that it includes.
 * @param root prefix for all paths; "/" except in tests
 * @throws Error if the main file cannot be read or belongs to another program
 */
export async function readSettings(file: string, parse: ParseSettings, root: string): Promise<ReadResult> {
  const settings: LocatedSetting[] = [];
  const skipped: SkippedLine[] = [];
  const files = new Set([file]);
  for (const path of files) {
    let text: string;
    try {
      text = await readTextFile(join(root, path), FILE_BYTES_MAX);
    } catch (error) {
      if (path === file) throw error;
      skipped.push({ file: path, line: 0, why: `cannot be read: ${getErrorMessage(error)}` });
      continue;
    }
    const mixUp = path === file ? detectWrongFile(text, parse) : undefined;
    if (mixUp !== undefined) throw new Error(mixUp);
    const parsed = parse(text);
    const lines = text.split("\n");
    settings.push(...parsed.settings.map((setting) => ({ ...setting, file: path })));
    skipped.push(
      ...parsed.invalidLines.map((line) => ({
        file: path,
        line,
        why: `cannot be parsed: ${(lines[line - 1] ?? "").trim()}`,
      })),
    );
    for (const pattern of parsed.includes) {
      for (const included of expandGlob(dirname(path), pattern, (directory) => listDirectory(join(root, directory)))) {
        if (files.size < FILES_MAX) files.add(included);
        else skipped.push({ file: included, line: 0, why: `the limit of ${FILES_MAX} files was reached` });
      }
    }
  }
  return { settings, skipped };
}

function listDirectory(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
