/** A program in a namespace that reads request lines from stdin and responds on stdout. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

export interface InteractiveProcess {
  readonly pid: number;
  /** Waits for a line that starts with `word` and returns the rest of that line. */
  line(word: string): Promise<string>;
  /** Sends a line, waits for a response that starts with `word` and returns the rest of the response. */
  request(line: string, word: string): Promise<string>;
  stop(): Promise<void>;
}

/** Starts a program inside the namespace, with its stdin and stdout connected to the test. */
export function startInteractiveProcess(
  program: string,
  args: readonly string[],
  namespace: string,
): InteractiveProcess {
  const child = spawn("ip", ["netns", "exec", namespace, program, ...args], { stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(child, "close");
  // Ignore write errors. If the program has exited, the missing response will cause a failure.
  child.stdin.on("error", () => {});
  const lines: string[] = [];
  let wake = () => {};
  createInterface({ input: child.stdout }).on("line", (line) => {
    lines.push(line);
    wake();
  });
  const line = async (word: string): Promise<string> => {
    for (;;) {
      for (let next = lines.shift(); next !== undefined; next = lines.shift()) {
        if (next === word || next.startsWith(`${word} `)) return next.slice(word.length + 1);
      }
      const nextLine = new Promise<void>((resolve) => {
        wake = resolve;
      });
      const exitFailure = exited.then(() => Promise.reject(new Error(`${program} exited before printing "${word}"`)));
      await Promise.race([nextLine, exitFailure]);
    }
  };
  return {
    pid: child.pid as number,
    line,
    request(text, word) {
      child.stdin.write(`${text}\n`);
      return line(word);
    },
    async stop() {
      child.kill();
      await exited;
    },
  };
}
