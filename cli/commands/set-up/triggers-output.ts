/** Output of `grate triggers`. */
import { formatCommonLocation } from "../../../core/model/alerts/common-location.js";
import type { TriggerPreview } from "../../../triggers/replay/preview.js";
import type { OutputOptions } from "../../terminal/output.js";
import { printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

/**
 * Formats a table showing where each trigger's condition currently holds, followed by any problems with the triggers.
 */
export function formatTriggers(previews: readonly TriggerPreview[], options: OutputOptions): string[] {
  if (options.json) return [printableJson({ triggers: previews.map(toPlainPreview) })];
  const columns: TableColumn<TriggerPreview>[] = [
    { title: "TRIGGER", fit: "wrap", of: ({ trigger }) => trigger.name },
    { title: "HOSTS", align: "right", of: ({ hosts }) => hosts ?? "-" },
    { title: "KNOWN", align: "right", of: ({ known }) => known },
    { title: "TRUE NOW", fit: "wrap", of: ({ holds }) => (holds.length === 0 ? "-" : formatCommonLocation(holds)) },
  ];
  const problems = previews.flatMap(({ trigger, faults }) =>
    faults.map((problem) => `trigger ${trigger.name}: ${problem}`),
  );
  return [
    ...formatTable(columns, previews, options),
    ...(problems.length > 0 && options.header ? ["", ...problems] : []),
  ];
}

function toPlainPreview({ trigger, hosts, known, holds, faults }: TriggerPreview) {
  const { name, severity } = trigger;
  return { name, severity, hosts: hosts ?? null, known, trueNow: holds, faults };
}
