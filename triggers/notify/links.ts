import { printable } from "../../core/base/printable.js";
import { type Link, type LinkTemplates, linksTo, spanAround } from "../../core/model/alerts/links.js";
import { isPlainHost, runbookName } from "../../core/model/alerts/runbook.js";
import type { IncidentReport } from "../state/incident.js";

const HOST_SHOWN_MAX = 100;

/** @returns a report's links to other systems; with several hosts, for the one where it began */
export function linksOf(
  { cluster, items }: Pick<IncidentReport, "cluster" | "items">,
  templates: LinkTemplates = {},
): Link[] {
  const [first] = [...items].sort((a, b) => a.activeAtMs - b.activeAtMs);
  if (first === undefined) return [];
  const { host = "" } = first.labels;
  const target = { cluster: first.labels["cluster"] ?? cluster, host, ...spanAround(first.activeAtMs) };
  if (items.length === 1 || host === "") return linksTo(templates, target);
  const isOfHost = (name: string) => /\{\{\s*host\s*\}\}/.test(templates[name] ?? "");
  return linksTo(templates, target).map(({ name, url }) => ({
    name: isOfHost(name) ? `${name} (${printable(host, HOST_SHOWN_MAX)})` : name,
    url,
  }));
}

/** The address of Grate's pages, or "" if not configured. */
type Pages = { readonly link: string };

/** @returns the address of the site's runbook or Grate's own; "" if there is none, or Grate's address is not configured */
export function runbookAddress({ runbook = "" }: Pick<IncidentReport, "runbook">, { link }: Pages): string {
  if (runbookName(runbook) === undefined) return runbook;
  return link === "" ? "" : `${link}${runbook}`;
}

/** For people: a page whose commands contain the host's name, or a command that prints the same. */
export function runbookFacts(report: IncidentReport, pages: Pages) {
  const { runbook = "", items, kind } = report;
  // Nothing is left to do.
  if (runbook === "" || kind === "ended") return [];
  const name = "Runbook";
  const own = runbookName(runbook);
  const address = runbookAddress(report, pages);
  if (own === undefined) return [{ name, value: address, isLink: true as const }];
  const { host = "" } = items.length === 1 ? (items[0]?.labels ?? {}) : {};
  const about = isPlainHost(host) ? host : "";
  if (address === "") return [{ name, value: `grate runbook ${own} ${about}`.trim(), isCode: true as const }];
  return [{ name, value: about === "" ? address : `${address}?host=${about}`, isLink: true as const }];
}
