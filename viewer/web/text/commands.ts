/** Commands to copy into a shell. Names in them come from the network: quoted, and never taken for an option or a wildcard. */
import { splitList } from "../../../core/config/host-pattern.js";
import { type IncidentStatus, incidentReference, type SilenceStatus } from "../../../core/model/alerts/incident.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { parseLength } from "../time/range.js";

/** What a person fills in; empty texts are left out. */
export interface SilenceFields {
  readonly kind: SilenceStatus["kind"];
  readonly cluster: string;
  /** Names, patterns, lists: node[01-40]. */
  readonly hosts: string;
  readonly trigger: string;
  /** When maintenance begins, epoch ms; undefined: now. */
  readonly fromMs?: number | undefined;
  /** "2h" */
  readonly lasts: string;
  readonly why: string;
}

/** Covers the alerts that the person sees. @param note may be empty */
export function acknowledgeCommand(incident: Pick<IncidentStatus, "id" | "version">, note = ""): string {
  return commandLine(
    "grate",
    "ack",
    incidentReference(incident),
    ...(note.trim() === "" ? [] : ["--note", note.trim()]),
  );
}

export function silenceCommand({ kind, cluster, hosts, trigger, fromMs, lasts, why }: SilenceFields): string {
  // A name that begins with a dash would be read as an option.
  const list = hosts.trim().replace(/^-/, "?");
  return commandLine(
    "grate",
    kind,
    ...(list === "" ? [] : [list]),
    ...(cluster === "" ? [] : ["--cluster", exactly(cluster)]),
    ...(trigger === "" ? [] : ["--trigger", exactly(trigger)]),
    ...(fromMs === undefined ? [] : ["--from", new Date(fromMs).toISOString().replace(/:\d\d\.\d+/, "")]),
    "--for",
    lasts,
    "--why",
    why.trim() || "...",
  );
}

/** The same as a request to the collector. @param isConfirmed the person really wants to silence that much */
export function silenceRequest(
  { kind, cluster, hosts, trigger, fromMs, lasts, why }: SilenceFields,
  isConfirmed: boolean,
) {
  return {
    kind,
    fromMs,
    forMs: parseLength(lasts),
    why: why.trim(),
    isConfirmed,
    hosts: hosts.trim() === "" ? undefined : splitList(hosts),
    clusters: cluster === "" ? undefined : [exactly(cluster)],
    triggers: trigger === "" ? undefined : [exactly(trigger)],
  };
}

/** @returns a list for the hosts field that matches these hosts and hardly any others */
export function hostsField(hosts: readonly string[]): string {
  const isPlain = hosts.every((host) => /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host));
  if (isPlain) return foldHosts(hosts);
  return hosts.map((host) => host.replace(/[^A-Za-z0-9._-]/gu, "?")).join(",");
}

/** Patterns cannot contain a literal star; a question mark matches just one character. */
function exactly(name: string): string {
  return name.replaceAll("*", "?");
}

/** As people would type it: words are only quoted if necessary. */
export function commandLine(...words: readonly string[]): string {
  return words
    .map((word) => (/^[A-Za-z0-9_./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

export function endSilenceCommand(kind: "silence" | "maintenance", id: string): string {
  return commandLine("grate", kind, "--end", id);
}

/**
 * Run on a login node, it prints a link that signs in the user who ran it. The credential is only valid for these pages.
 * @param uid of the collector, the only one that can read it
 */
export function mungeCommand(uid: number, origin: string, apiUrl: string): string {
  const send = commandLine("curl", "-sS", "--data-binary", "@-", `${apiUrl}/sign-in/munge`);
  return `${commandLine("munge", "-u", String(uid), "-s", origin)} | ${send}`;
}
