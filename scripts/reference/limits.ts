/** Generates docs/reference/limits.md from the table of entry points. */
import { BYTES_MAX } from "../../storage/worker/worker-client.js";
import {
  ANSWERS,
  CONTROL,
  FILES,
  PORTS,
  PROCESSES,
  type RequestRow,
  ROUTES,
  type Row,
  SOURCES,
  size,
  VERBS,
} from "./entry-points.js";
import { code, formatPage, formatTable } from "./markdown.js";
import { MEMORY, memoryMax, totalOf } from "./memory.js";

/** Returns the text of the page. */
export function generateLimitsPage(): string {
  const requests = [ROUTES, VERBS, CONTROL]
    .flatMap((rows) => Object.values<RequestRow>(rows))
    .map((row) => ({ ...row, entry: `${row.entry}: ${row.names.map(code).join(" ")}` }));
  const sources = Object.entries(SOURCES).map(([type, row]) => ({ ...row, entry: `${code(type)}: ${row.entry}` }));
  return formatPage("Limits", "`scripts/reference/entry-points.ts`", [
    "This page lists everything that can be reached from outside, how much of it one client or source can use, and what remains for\n" +
      "the others meanwhile. A client is an address; all addresses of this machine count as one client, and so does an IPv6 network\n" +
      "(/64). Limits in `code` are [settings](configuration.md). **No limit** marks what is unlimited.",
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
    formatRows(ANSWERS),
    "## Total memory",
    `${formatMemory("grate-collector.service")}\n${formatMemory("grate-viewer.service")}`,
    "**These totals include** one source's response and one store that does not respond. Each further source that is read at the same\n" +
      `time can need up to its \`size-limit\`, and each further store ${size(BYTES_MAX)}. For large clusters, give the collector a larger\n` +
      "`MemoryMax` (`systemctl edit grate-collector`).",
  ]);
}

function formatRows(rows: readonly Row[]): string {
  return formatTable(
    ["Entry point", "Memory", "Time", "At once", "Left for others"],
    rows.map(({ entry, memory, time, places, left }) => [entry, memory, time, places, left]),
  );
}

function formatMemory(unit: keyof typeof MEMORY): string {
  const parts = Object.entries(MEMORY[unit]).map(([what, bytes]) => `${what} ${size(bytes)}`);
  return `- ${code(unit)}: ${parts.join(", ")}. Together ${size(totalOf(MEMORY[unit]))} of \`MemoryMax\` ${size(memoryMax(unit))}.`;
}
