/** Formats tokens and the audit log for a terminal. */
import type { z } from "zod";
import type { auditSchema, tokensSchema } from "../../core/control-port/people-response.js";
import { formatAge, type OutputOptions } from "./output.js";
import { formatTable, type TableColumn } from "./table.js";

type Token = z.output<typeof tokensSchema>["tokens"][number];
type AuditRecord = z.output<typeof auditSchema>["records"][number];

/** Formats a table of tokens with their owner, role, last use and expiry. */
export function formatTokens(tokens: readonly Token[], nowMs: number, options: OutputOptions): string[] {
  const columns: TableColumn<Token>[] = [
    { title: "TOKEN", of: ({ id }) => id },
    { title: "FOR", fit: "wrap", of: ({ title }) => title },
    { title: "OWNER", fit: "wrap", of: ({ owner }) => owner },
    { title: "ROLE", of: ({ role }) => role },
    { title: "USED", align: "right", of: ({ usedMs }) => (usedMs === 0 ? "never" : `${formatAge(nowMs, usedMs)} ago`) },
    { title: "ENDS", align: "right", of: ({ expiresMs }) => `in ${formatAge(expiresMs, nowMs)}` },
  ];
  return formatTable(columns, tokens, options);
}

/** Formats a table of audit records showing who requested what and, for rejected requests, the reason. */
export function formatAudit(records: readonly AuditRecord[], options: OutputOptions): string[] {
  const columns: TableColumn<AuditRecord>[] = [
    { title: "TIME", of: ({ time }) => time.replace(/\.\d+Z$/, "Z") },
    { title: "BY", fit: "wrap", of: ({ by, via }) => `${by || "nobody"}${via === "" ? "" : ` (${via})`}` },
    { title: "ACTION", of: ({ action }) => action.replace(/^\//, "") },
    {
      title: "WHAT",
      fit: "wrap",
      of: ({ asked, rejected }) => (rejected ? `rejected: ${rejected}` : JSON.stringify(asked)),
    },
  ];
  return formatTable(columns, records, options);
}
