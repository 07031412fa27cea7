/** Runs rrdtool and rrdcached with the same files and samples as our engine. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { eventually } from "../../support/rig/eventually.js";
import { type RunningProcess, startProcess } from "../../support/rig/process.js";
import { readProcessUsage } from "../../support/rig/usage.js";
import type { Cost } from "./cost.js";
import { generateTimes, generateValues, RRAS, START_S, STEP_S } from "./samples.js";

/** Returns the rrdtool pipe-mode commands that create the files. */
export function formatCreateLines(paths: readonly string[]): string[] {
  for (const path of paths) mkdirSync(dirname(path), { recursive: true });
  return paths.map(
    (path) => `create ${path} --start ${START_S} --step ${STEP_S} DS:sum:GAUGE:120:U:U ${RRAS.join(" ")}\n`,
  );
}

/**
 * Returns the update commands for one spill.
 * @param perLine number of samples per command
 */
export function formatUpdateLines(paths: readonly string[], spill: number, perLine: number): string[] {
  const times = generateTimes(spill);
  return paths.flatMap((path, file) => {
    const updates = Array.from(generateValues(spill, file), (value, i) => `${times[i]}:${value}`);
    return Array.from(
      { length: Math.ceil(updates.length / perLine) },
      (_, i) => `update ${path} ${updates.slice(i * perLine, (i + 1) * perLine).join(" ")}\n`,
    );
  });
}

/**
 * Measures rrdtool's cost of running the commands. They are read from a file, so rrdtool never waits for input.
 * @throws Error if rrdtool rejects a command
 */
export async function measureRrdtool(lines: readonly string[]): Promise<Cost> {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-rrd-"));
  const input = join(folder, "lines");
  writeFileSync(input, lines.join(""));
  const startMs = performance.now();
  // The second line of `times` has the CPU time of the shell's terminated children.
  const script = 'rrdtool - < "$1" | grep -v "^OK"; times';
  const child = spawn("sh", ["-c", script, "sh", input], { stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  child.stdout.on("data", (text) => {
    output += text;
  });
  await once(child, "close");
  const wallMs = performance.now() - startMs;
  rmSync(folder, { recursive: true });
  const [, minutes, seconds, sysMinutes, sysSeconds] =
    /^(\d+)m([\d.]+)s (\d+)m([\d.]+)s\n$/m.exec(output.split("\n").slice(1).join("\n")) ?? [];
  if (sysSeconds === undefined || output.includes("ERROR")) throw new Error(`rrdtool: ${output.slice(0, 300)}`);
  const cpuS = 60 * (Number(minutes) + Number(sysMinutes)) + Number(seconds) + Number(sysSeconds);
  return { wallMs, cpuMs: cpuS * 1e3 };
}

/** A running rrdcached. Each command method returns the time that the daemon spent on the command. */
export class Rrdcached {
  readonly #running: RunningProcess;
  readonly #folder: string;
  /**
   * A single connection is reused, because rrdcached uses one thread per connection and the CPU time of finished
   * threads cannot be read.
   */
  readonly #socket: Socket;
  #response = "";
  #settle: () => void = () => {};

  private constructor(running: RunningProcess, folder: string, socket: Socket) {
    this.#running = running;
    this.#folder = folder;
    this.#socket = socket;
    socket.on("data", (chunk: string) => {
      this.#response += chunk;
      this.#settle();
    });
  }

  static async start(): Promise<Rrdcached> {
    const folder = mkdtempSync(join(tmpdir(), "grate-bench-rrdcached-"));
    const path = join(folder, "socket");
    const args = ["-g", "-l", `unix:${path}`, "-p", join(folder, "pid"), "-b", folder, "-w", "3600", "-f", "7200"];
    const running = startProcess(findProgram("rrdcached") ?? "rrdcached", args);
    const socket = await eventually("rrdcached's socket", async () => {
      const candidate = connect(path).setEncoding("utf8");
      await once(candidate, "connect");
      return candidate;
    });
    return new Rrdcached(running, folder, socket);
  }

  /**
   * Sends updates, which rrdcached keeps in memory.
   * @param lines output of formatUpdateLines
   */
  batch(lines: readonly string[]): Promise<Cost> {
    const text = `BATCH\n${lines.map((line) => line.replace("update", "UPDATE")).join("")}.\n`;
    return this.#measure(() => this.#send(text, /^0 Go ahead.*\n(\d+) errors\n/));
  }

  /** Makes rrdcached write its updates to the files. */
  flush(paths: readonly string[]): Promise<Cost> {
    const text = paths.map((path) => `FLUSH ${path}\n`).join("");
    return this.#measure(() => this.#send(text, new RegExp(`^(-?\\d+ .*\\n){${paths.length}}`)));
  }

  async end(): Promise<void> {
    this.#socket.destroy();
    await this.#running.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #measure(work: () => Promise<void>): Promise<Cost> {
    const pid = this.#running.child.pid as number;
    const [startMs, { cpuMs }] = [performance.now(), readProcessUsage(pid)];
    await work();
    return { wallMs: performance.now() - startMs, cpuMs: readProcessUsage(pid).cpuMs - cpuMs };
  }

  /**
   * Sends commands and waits for the complete response.
   * @throws Error if rrdcached rejects a command
   */
  async #send(text: string, completePattern: RegExp): Promise<void> {
    this.#response = "";
    const responded = new Promise<void>((resolve) => {
      this.#settle = () => {
        if (completePattern.test(this.#response)) resolve();
      };
    });
    this.#socket.write(text);
    await responded;
    if (/^-|^[1-9]\d* errors/m.test(this.#response)) throw new Error(`rrdcached: ${this.#response.slice(0, 300)}`);
  }
}
