import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TextStore } from "../../core/base/text-store.js";

const PARTS = ["cluster-sources", "forgotten-hosts", "scheduler-hosts", "mailed-job-owners", "duty-shifts"] as const;
type Part = (typeof PARTS)[number];

/**
 * Stores persistent state that is not kept in logs or databases. It is a single JSON file in the state directory and is
 * replaced atomically.
 */
export class StateFile {
  readonly #path: string;
  /** The serialized JSON of each part. */
  readonly #parts = new Map<string, string>();

  constructor(stateDir: string) {
    this.#path = join(stateDir, "state.json");
    const stored = readJson(this.#path) ?? {};
    for (const part of PARTS) if (stored[part] !== undefined) this.#parts.set(part, JSON.stringify(stored[part]));
  }

  /** Returns the store for one part of the file. Strings written to the store must be valid JSON. */
  part(name: Part): TextStore {
    return {
      load: () => this.#parts.get(name) ?? "",
      save: (json) => {
        this.#write(new Map([...this.#parts, [name, json]]));
        this.#parts.set(name, json);
      },
    };
  }

  #write(parts: ReadonlyMap<string, string>): void {
    const members = [...parts].map(([name, json]) => `${JSON.stringify(name)}: ${json.trim()}`);
    replaceFile(this.#path, `{\n${members.join(",\n")}\n}\n`);
  }
}

/** Replaces a file atomically, so that readers see either the old or the new contents, never a partial write. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** Reads a JSON object from a file. Returns undefined if the file is missing or does not contain an object. */
function readJson(path: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(readFileSync(path, "utf8"));
    return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>) : undefined;
  } catch {
    return undefined;
  }
}
