import { printable } from "../../core/base/printable.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { buildLinks, getSurroundingRange, type Link, type LinkTemplates } from "../../core/model/alerts/links.js";
import { isPlainHost, parseRunbookPath } from "../../core/model/alerts/runbook.js";
import type { IncidentReport } from "../state/incident.js";

const HOST_SHOWN_MAX = 100;

export interface HostSettings {
  /** Whether a host may be invented, in which case no link or command leads to it. */
  readonly isUnexpected?: (cluster: string, host: string) => boolean;
}

/**
 * Builds a report's links to other systems. If there are several hosts, the links refer to the host where the incident
 * began.
 */
export function buildReportLinks(
  { cluster, items }: Pick<IncidentReport, "cluster" | "items">,
  site: HostSettings & { readonly links?: LinkTemplates },
): Link[] {
  const [first] = [...items].sort((a, b) => a.activeAtMs - b.activeAtMs);
  if (first === undefined) return [];
  const { links: templates = {} } = site;
  const host = getLinkedHost(first.labels, site);
  const target = { cluster: first.labels["cluster"] ?? cluster, host, ...getSurroundingRange(first.activeAtMs) };
  if (items.length === 1 || host === "") return buildLinks(templates, target);
  const isHostSpecific = (name: string) => /\{\{\s*host\s*\}\}/.test(templates[name] ?? "");
  return buildLinks(templates, target).map(({ name, url }) => ({
    name: isHostSpecific(name) ? `${name} (${printable(host, HOST_SHOWN_MAX)})` : name,
    url,
  }));
}

/** Returns the host that links and commands refer to, or "" if they must not refer to it. */
function getLinkedHost({ cluster = "", host = "" }: AlertLabels, { isUnexpected }: HostSettings): string {
  return isUnexpected?.(cluster, host) ? "" : host;
}

/** The base URL of Grate's pages, or "" if not configured. */
type PageSettings = { readonly link: string };

/**
 * Returns the URL of the site's runbook or the built-in runbook. Returns "" if there is no runbook, or if Grate's URL
 * is needed but not configured.
 */
export function getRunbookUrl({ runbook = "" }: Pick<IncidentReport, "runbook">, { link }: PageSettings): string {
  if (parseRunbookPath(runbook) === undefined) return runbook;
  return link === "" ? "" : `${link}${runbook}`;
}

/**
 * Builds a notification's runbook field. The field is either a link to the runbook or a command that prints it. For
 * built-in runbooks, the host name is passed along so that it appears in the example commands.
 */
export function buildRunbookFields(report: IncidentReport, pages: PageSettings & HostSettings) {
  const { runbook = "", items, kind } = report;
  // An ended incident requires no further action.
  if (runbook === "" || kind === "ended") return [];
  const name = "Runbook";
  const builtInName = parseRunbookPath(runbook);
  const address = getRunbookUrl(report, pages);
  if (builtInName === undefined) return [{ name, value: address, isLink: true as const }];
  const host = items.length === 1 ? getLinkedHost(items[0]?.labels ?? {}, pages) : "";
  const hostName = isPlainHost(host) ? host : "";
  if (address === "")
    return [{ name, value: `grate runbook ${builtInName} ${hostName}`.trim(), isCode: true as const }];
  return [{ name, value: hostName === "" ? address : `${address}?host=${hostName}`, isLink: true as const }];
}
