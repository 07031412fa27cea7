import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { findProgram } from "../../../../test/setup/peers.mjs";
import { type PipeResponse, parseResponse } from "./our-pipe.js";

export const RRDTOOL = findProgram("rrdtool");

/** The installed rrdtool, running as a child process that responds to one command line at a time. */
export class Rrdtool {
  readonly #child: ChildProcessWithoutNullStreams;
  #received = "";
  #exitReason: string | undefined;
  #onResponse: ((response: PipeResponse) => void) | undefined;

  /**
   * Starts rrdtool.
   * @param directory the base directory for relative paths
   */
  constructor(directory: string) {
    this.#child = spawn(RRDTOOL ?? "rrdtool", ["-"], {
      cwd: directory,
      env: { ...process.env, LC_ALL: "C", RRDCACHED_ADDRESS: "" },
    });
    // The library writes warnings to standard error and responses to standard output.
    this.#child.stdout.setEncoding("latin1").on("data", (text: string) => {
      this.#received += text;
      if (!/(?:^|\n)(?:OK u:|ERROR: )[^\n]*\n$/.test(this.#received)) return;
      const response = parseResponse(this.#received);
      this.#received = "";
      this.#onResponse?.(response);
    });
    this.#child.once("exit", (code, signal) => {
      this.#exitReason = `(rrdtool ended with ${code ?? signal})`;
      this.#onResponse?.({ output: this.#received, result: this.#exitReason });
    });
  }

  /** Sends a command line. If rrdtool has exited, the response reports how it exited. */
  send(line: string): Promise<PipeResponse> {
    if (this.#exitReason !== undefined) return Promise.resolve({ output: "", result: this.#exitReason });
    return new Promise((resolve) => {
      this.#onResponse = resolve;
      this.#child.stdin.write(`${line}\n`, "utf8");
    });
  }

  async close(): Promise<void> {
    if (this.#exitReason !== undefined) return;
    this.#child.stdin.end();
    await once(this.#child, "exit");
  }
}
