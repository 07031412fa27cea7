/** Generates docs/reference/limits.md from the table of entry points. */
import { BYTES_MAX } from "../../storage/worker/worker-client.js";
import {
  CONTROL,
  FILES,
  formatSize,
  PORTS,
  PROCESSES,
  RESPONSES,
  type RequestRow,
  ROUTES,
  type Row,
  SOURCES,
  VERBS,
} from "./entry-points.js";
import { code, formatPage, formatTable } from "./markdown.js";
import { MEMORY, readMemoryMax, sumBytes } from "./memory.js";

/** Generates the Markdown for the limits reference. */
export function generateLimitsPage(): string {
  const requests = [ROUTES, VERBS, CONTROL]
    .flatMap((rows) => Object.values<RequestRow>(rows))
    .map((row) => ({ ...row, entry: `${row.entry}: ${row.names.map(code).join(" ")}` }));
  const sources = Object.entries(SOURCES).map(([type, row]) => ({ ...row, entry: `${code(type)}: ${row.entry}` }));
  return formatPage("Limits", "`scripts/reference/entry-points.ts`", [
    "This page lists every external entry point, its limits for each client or source, and the capacity that is left for\n" +
      "other clients. A client is a person who is signed in, or else an address; all addresses of this machine count as one\n" +
      "client, and so does an IPv6 network (/64). Slots are reserved for three roles: anonymous clients, users, and operators\n" +
      "together with admins. Limits in `code` are [settings](configuration.md). **No limit** marks resources that are unbounded.",
    "## Ports",
    formatRows(PORTS),
    "## Requests",
    formatRows(requests),
    "## Sources",
    formatRows(sources),
    "## Files",
    formatRows(FILES),
    "## Processes and threads",
    formatRows(PROCESSES),
    "## Responses to Grate's own requests",
    formatRows(RESPONSES),
    "## Total memory",
    `${formatMemory("grate-collector.service")}\n${formatMemory("grate-viewer.service")}`,
    "**These totals include** one source's response and one unresponsive store. Each additional source that is read at the same\n" +
      `time may use up to its \`size-limit\`, and each additional store up to ${formatSize(BYTES_MAX)}. For large clusters, give the collector a larger\n` +
      "`MemoryMax` (`systemctl edit grate-collector`).",
  ]);
}

function formatRows(rows: readonly Row[]): string {
  return formatTable(
    ["Entry point", "Memory", "Time", "Concurrency", "Left for other clients"],
    rows.map(({ entry, memory, time, concurrency, remaining }) => [entry, memory, time, concurrency, remaining]),
  );
}

function formatMemory(unit: keyof typeof MEMORY): string {
  const parts = Object.entries(MEMORY[unit]).map(([name, bytes]) => `${name} ${formatSize(bytes)}`);
  return `- ${code(unit)}: ${parts.join(", ")}. Total: ${formatSize(sumBytes(MEMORY[unit]))} of \`MemoryMax\` ${formatSize(readMemoryMax(unit))}.`;
}
