/** `grate sensor`: one reading of this machine, printed. */
import { type Clock, sleep } from "../../../core/base/clock.js";
import { GrateError, messageOf } from "../../../core/base/errors.js";
import type { Probe, Reading } from "../../../sensors/probes/probe.js";
import type { Machine } from "../../../sensors/runner.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

/** Rates need two measurements; a longer interval would keep users waiting. */
const BETWEEN_MS = 1_000;

export interface OnceResult {
  readonly readings: readonly Reading[];
  /** "probe: why", one for each that failed. */
  readonly faults: readonly string[];
  /** Epoch ms. */
  readonly timeMs: number;
}

/** Measures twice and returns the second result. */
export async function readOnce(probes: readonly Probe[], clock: Clock): Promise<OnceResult> {
  await measure(probes, clock);
  await sleep(clock, BETWEEN_MS);
  return measure(probes, clock);
}

async function measure(probes: readonly Probe[], clock: Clock): Promise<OnceResult> {
  const at = { wallMs: clock.nowMs(), monotonicMs: clock.monotonicMs() };
  const faults: string[] = [];
  const readings = await Promise.all(
    probes.map((probe) =>
      probe.measure(at).catch((error: unknown): readonly Reading[] => {
        faults.push(`${probe.name}: ${messageOf(error)}`);
        return [];
      }),
    ),
  );
  if (faults.length === probes.length) throw new GrateError(`nothing could be measured: ${faults.join("; ")}`);
  return { readings: readings.flat(), faults, timeMs: at.wallMs };
}

/** @returns lines; numbers in the table are rounded to meaningful decimals */
export function formatOnce(
  result: OnceResult,
  machine: Machine,
  options: { readonly json: boolean; readonly width: number; readonly color: boolean },
): string[] {
  const { readings, timeMs } = result;
  if (options.json) {
    const metrics = readings.map(({ spec, value }) => ({
      name: spec.name,
      value: typeof value === "number" ? rounded(value, spec.decimals) : value,
      type: spec.type,
      units: spec.units,
      group: spec.group,
    }));
    return [printableJson({ host: machine.hostName, ip: machine.ip, time: new Date(timeMs).toISOString(), metrics })];
  }
  const valueText = ({ spec: { decimals }, value }: Reading) =>
    typeof value === "number" ? rounded(value, decimals).toFixed(decimals) : value;
  const columns: TableColumn<Reading>[] = [
    { title: "GROUP", of: ({ spec }) => spec.group },
    { title: "METRIC", fit: "wrap", of: ({ spec }) => spec.name },
    { title: "VALUE", align: "right", fit: "wrap", of: valueText },
    { title: "UNITS", fit: "cut", of: ({ spec }) => spec.units },
  ];
  const table = formatTable(columns, readings, { ...options, header: true });
  return [printable(`${machine.hostName} (${machine.ip})`), ...table];
}

function rounded(value: number, decimals: number): number {
  return Number(value.toFixed(decimals));
}
