/** Measures this machine once for `grate sensor` and formats the result. */
import { type Clock, sleep } from "../../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../../core/base/errors.js";
import type { Probe, Reading } from "../../../sensors/probes/probe.js";
import type { Machine } from "../../../sensors/runner.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

/** Time between the two measurements needed to compute rates. A longer interval would keep users waiting. */
const INTERVAL_MS = 1_000;

export interface Measurement {
  readonly readings: readonly Reading[];
  /** One "probe: reason" entry for each probe that failed. */
  readonly errors: readonly string[];
  /** Time of the measurement in epoch ms. */
  readonly timeMs: number;
}

/** Runs the probes twice, because rates require two readings, and returns the second measurement. */
export async function readOnce(probes: readonly Probe[], clock: Clock): Promise<Measurement> {
  await measure(probes, clock);
  await sleep(clock, INTERVAL_MS);
  return measure(probes, clock);
}

async function measure(probes: readonly Probe[], clock: Clock): Promise<Measurement> {
  const at = { wallMs: clock.nowMs(), monotonicMs: clock.monotonicMs() };
  const errors: string[] = [];
  const readings = await Promise.all(
    probes.map((probe) =>
      probe.measure(at).catch((error: unknown): readonly Reading[] => {
        errors.push(`${probe.name}: ${getErrorMessage(error)}`);
        return [];
      }),
    ),
  );
  if (errors.length === probes.length) throw new GrateError(`nothing could be measured: ${errors.join("; ")}`);
  return { readings: readings.flat(), errors, timeMs: at.wallMs };
}

/**
 * Formats the readings as JSON or as a table and returns the lines. Numbers in the table are rounded to a meaningful
 * precision.
 */
export function formatMeasurement(
  result: Measurement,
  machine: Machine,
  options: { readonly json: boolean; readonly width: number; readonly color: boolean },
): string[] {
  const { readings, timeMs } = result;
  if (options.json) {
    const metrics = readings.map(({ spec, value }) => ({
      name: spec.name,
      value: typeof value === "number" ? round(value, spec.decimals) : value,
      type: spec.type,
      units: spec.units,
      group: spec.group,
    }));
    return [printableJson({ host: machine.hostName, ip: machine.ip, time: new Date(timeMs).toISOString(), metrics })];
  }
  const formatValue = ({ spec: { decimals }, value }: Reading) =>
    typeof value === "number" ? round(value, decimals).toFixed(decimals) : value;
  const columns: TableColumn<Reading>[] = [
    { title: "GROUP", of: ({ spec }) => spec.group },
    { title: "METRIC", fit: "wrap", of: ({ spec }) => spec.name },
    { title: "VALUE", align: "right", fit: "wrap", of: formatValue },
    { title: "UNITS", fit: "wrap", of: ({ spec }) => spec.units },
  ];
  const table = formatTable(columns, readings, { ...options, header: true });
  return [printable(`${machine.hostName} (${machine.ip})`), ...table];
}

function round(value: number, decimals: number): number {
  return Number(value.toFixed(decimals));
}
