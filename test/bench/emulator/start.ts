import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { compile } from "../../storage/support/compiled.js";
import { eventually } from "../../support/rig/eventually.js";
import { type RunningProcess, type StartOptions, startProcess } from "../../support/rig/process.js";
import type { Settings } from "./main.js";

export const TEMPLATE = resolve(import.meta.dirname, "../../fixtures/ganglia-3.7.2/gmond-8649.xml");

/** The random seed, which is printed with the results. The same seed produces the same documents. */
export const SEED = Number(process.env["SEED"] ?? 20061127);

export type EmulatorSettings = Omit<Settings, "template" | "intervalS" | "seed" | "fresh" | "name" | "writes"> &
  Partial<Settings>;

/** Starts the emulator in a separate process, so that its CPU time is excluded from the results. */
export async function startEmulator(overrides: EmulatorSettings, options: StartOptions = {}): Promise<RunningProcess> {
  const compiled = await compile("test/bench/emulator/main.ts");
  const main = fileURLToPath(compiled.url("test/bench/emulator/main.ts"));
  const settings: Settings = {
    template: TEMPLATE,
    name: "emulated",
    seed: SEED,
    intervalS: 15,
    fresh: "all",
    writes: "whole",
    ...overrides,
  };
  const running = startProcess(process.execPath, [main, JSON.stringify(settings)], options);
  void running.exited.then(() => compiled.remove());
  await eventually("the emulator is ready", () => {
    if (running.child.exitCode !== null) throw new Error(running.stderr());
    expect(running.stdout()).toContain("ready");
  });
  return running;
}
