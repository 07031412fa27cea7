/** Reads a configuration file of Ganglia or Slurm, and the files that it includes. */
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../../core/base/errors.js";
import { readTextFile } from "../../core/base/read-text-file.js";
import { expandGlob } from "../../core/config/config-files.js";
import { mixUpOf } from "./parse/wrong-file.js";
import type { ParseSettings, PassedOver, PlacedSetting } from "./setting.js";

/** A slurm.conf that names 10,000 nodes one by one has 1 MB. */
const FILE_BYTES_MAX = 8 * 2 ** 20;
/** Further files are skipped. */
const FILES_MAX = 200;

export interface SettingsRead {
  /** In the order of the files; those of included files follow. */
  readonly settings: readonly PlacedSetting[];
  readonly passedOver: readonly PassedOver[];
}

/**
 * @param root prefix of all paths; "/" except in tests
 * @throws Error if the file itself cannot be read, or belongs to another program
 */
export async function readSettings(file: string, parse: ParseSettings, root: string): Promise<SettingsRead> {
  const settings: PlacedSetting[] = [];
  const passedOver: PassedOver[] = [];
  const files = new Set([file]);
  for (const path of files) {
    let text: string;
    try {
      text = await readTextFile(join(root, path), FILE_BYTES_MAX);
    } catch (error) {
      if (path === file) throw error;
      passedOver.push({ file: path, line: 0, why: `cannot be read: ${messageOf(error)}` });
      continue;
    }
    const mixUp = path === file ? mixUpOf(text, parse) : undefined;
    if (mixUp !== undefined) throw new Error(mixUp);
    const parsed = parse(text);
    const lines = text.split("\n");
    settings.push(...parsed.settings.map((setting) => ({ ...setting, file: path })));
    passedOver.push(
      ...parsed.strange.map((line) => ({ file: path, line, why: `not understood: ${(lines[line - 1] ?? "").trim()}` })),
    );
    for (const pattern of parsed.includes) {
      for (const included of expandGlob(dirname(path), pattern, (folder) => namesIn(join(root, folder)))) {
        if (files.size < FILES_MAX) files.add(included);
        else passedOver.push({ file: included, line: 0, why: `only ${FILES_MAX} files are read` });
      }
    }
  }
  return { settings, passedOver };
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
