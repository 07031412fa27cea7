import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPipe } from "./our-pipe.js";
import type { RandomCase } from "./random-case.js";
import { findDifference, zeroCurrentRows } from "./rrd-file.js";
import { Rrdtool } from "./rrdtool.js";
import { isSameDump } from "./same-dump.js";

/**
 * Runs commands with rrdtool and with rrd-ts, each in its own directory, and compares the results after every command.
 */
export class Comparison {
  readonly #root = mkdtempSync(join(tmpdir(), "grate-rrd-compare-"));
  readonly #ours = join(this.#root, "ours");
  readonly #theirs = join(this.#root, "theirs");
  readonly #rrdtool: Rrdtool;
  readonly #send: ReturnType<typeof createPipe>;
  commandCount = 0;

  constructor() {
    mkdirSync(this.#ours);
    mkdirSync(this.#theirs);
    this.#rrdtool = new Rrdtool(this.#theirs);
    this.#send = createPipe(this.#ours);
  }

  /**
   * Runs a command with both implementations. Returns the difference in the responses or in the given files, or
   * undefined if they match.
   */
  async run(line: string, files: readonly string[] = ["x.rrd"]): Promise<string | undefined> {
    this.commandCount++;
    const ours = this.#send(line);
    const theirs = await this.#rrdtool.send(line);
    if (line.startsWith("create ")) for (const side of [this.#ours, this.#theirs]) zeroCurrentRows(join(side, "x.rrd"));
    if (ours.result !== theirs.result) return `${line}: we say ${ours.result}, rrdtool ${theirs.result}`;
    const isDump = line.startsWith("dump ");
    if (isDump ? !isSameDump(ours.output, theirs.output) : ours.output !== theirs.output)
      return `${line}: ${findFirstDifference(ours.output, theirs.output)}`;
    for (const file of files) {
      const mismatch = findDifference(readFileSync(join(this.#ours, file)), readFileSync(join(this.#theirs, file)));
      if (mismatch !== undefined) return `${line}: ${file}: ${mismatch}`;
    }
    return undefined;
  }

  /** Runs all commands of a case. Returns the first difference, or undefined if there is none. */
  async runCase({ create, commands, queries }: RandomCase): Promise<string | undefined> {
    const lines = [`create x.rrd ${create}`, ...commands, ...queries];
    for (const [i, line] of lines.entries()) {
      const mismatch = await this.run(line);
      if (mismatch !== undefined)
        return [mismatch, ...lines.slice(Math.max(0, i - 3), i), lines[0]].join("\n  after: ");
    }
    return undefined;
  }

  /** Returns the path of a file in each implementation's directory. */
  getPaths(file: string): [ours: string, theirs: string] {
    return [join(this.#ours, file), join(this.#theirs, file)];
  }

  async close(): Promise<void> {
    await this.#rrdtool.close();
    rmSync(this.#root, { recursive: true, force: true });
  }
}

function findFirstDifference(ours: string, theirs: string): string {
  const [a, b] = [ours.split("\n"), theirs.split("\n")];
  const at = b.findIndex((line, i) => line !== a[i]);
  return `line ${at + 1} is ${JSON.stringify(a[at])}, expected ${JSON.stringify(b[at])}`;
}
