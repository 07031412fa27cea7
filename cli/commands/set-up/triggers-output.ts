/** Output of `grate triggers`. */
import { commonPlace } from "../../../core/model/alerts/common-place.js";
import type { TriggerPreview } from "../../../triggers/replay/preview.js";
import type { OutputOptions } from "../../terminal/output.js";
import { printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

export function formatTriggers(previews: readonly TriggerPreview[], options: OutputOptions): string[] {
  if (options.json) return [printableJson({ triggers: previews.map(plainPreview) })];
  const columns: TableColumn<TriggerPreview>[] = [
    { title: "TRIGGER", fit: "cut", of: ({ trigger }) => trigger.name },
    { title: "HOSTS", align: "right", of: ({ hosts }) => hosts ?? "-" },
    { title: "KNOWN", align: "right", of: ({ known }) => known },
    { title: "TRUE NOW", fit: "wrap", of: ({ holds }) => (holds.length === 0 ? "-" : commonPlace(holds)) },
  ];
  const faults = previews.flatMap(({ trigger, faults }) => faults.map((fault) => `trigger ${trigger.name}: ${fault}`));
  return [...formatTable(columns, previews, options), ...(faults.length > 0 && options.header ? ["", ...faults] : [])];
}

function plainPreview({ trigger, hosts, known, holds, faults }: TriggerPreview) {
  const { name, severity } = trigger;
  return { name, severity, hosts: hosts ?? null, known, trueNow: holds, faults };
}
