/**
 * State that must survive a restart and is not in logs or databases: one JSON file in the state directory, replaced atomically.
 */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TextStore } from "../../core/base/text-store.js";

const PARTS = ["cluster-sources", "forgotten-hosts", "scheduler-hosts", "mailed-job-owners", "duty-shifts"] as const;
type Part = (typeof PARTS)[number];

export class StateFile {
  readonly #path: string;
  /** JSON of each part. */
  readonly #parts = new Map<string, string>();

  constructor(stateDir: string) {
    this.#path = join(stateDir, "state.json");
    const kept = readJson(this.#path) ?? {};
    for (const part of PARTS) if (kept[part] !== undefined) this.#parts.set(part, JSON.stringify(kept[part]));
  }

  /** @returns the store of one part; its texts are JSON */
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

/** Atomic: readers see the old text or the new one, never a part. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** @returns undefined if there is no file, or it does not contain an object */
function readJson(path: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(readFileSync(path, "utf8"));
    return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>) : undefined;
  } catch {
    return undefined;
  }
}
