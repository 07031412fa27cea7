/**
 * Builds commands for users to copy into a shell. Names come from the network and are untrusted, so they are escaped to
 * prevent them from being interpreted as options or wildcards.
 */
import { splitList } from "../../../core/config/host-pattern.js";
import {
  formatIncidentReference,
  type IncidentStatus,
  type SilenceStatus,
} from "../../../core/model/alerts/incident.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { parseDuration } from "../time/range.js";

/** The fields of the silence form. Empty fields are omitted from the command and the request. */
export interface SilenceFields {
  readonly kind: SilenceStatus["kind"];
  readonly cluster: string;
  /** Host names, patterns or lists, such as node[01-40]. */
  readonly hosts: string;
  readonly trigger: string;
  /** The maintenance start time, in epoch ms; defaults to now. */
  readonly fromMs?: number | undefined;
  /** The duration, such as "2h". */
  readonly lasts: string;
  readonly why: string;
}

/**
 * Builds the command that acknowledges the alerts that the user sees.
 * @param note may be empty
 */
export function buildAcknowledgeCommand(incident: Pick<IncidentStatus, "id" | "version">, note = ""): string {
  return formatCommandLine(
    "grate",
    "ack",
    formatIncidentReference(incident),
    ...(note.trim() === "" ? [] : ["--note", note.trim()]),
  );
}

/** Builds the command that creates the silence or maintenance window described by the form. */
export function buildSilenceCommand({ kind, cluster, hosts, trigger, fromMs, lasts, why }: SilenceFields): string {
  // A name that begins with a dash would be read as an option.
  const list = hosts.trim().replace(/^-/, "?");
  return formatCommandLine(
    "grate",
    kind,
    ...(list === "" ? [] : [list]),
    ...(cluster === "" ? [] : ["--cluster", toPattern(cluster)]),
    ...(trigger === "" ? [] : ["--trigger", toPattern(trigger)]),
    ...(fromMs === undefined ? [] : ["--from", new Date(fromMs).toISOString().replace(/:\d\d\.\d+/, "")]),
    "--for",
    lasts,
    "--why",
    why.trim() || "...",
  );
}

/**
 * Builds the collector request that corresponds to the form.
 * @param isConfirmed whether the user has confirmed a silence with such a broad scope
 */
export function buildSilenceRequest(
  { kind, cluster, hosts, trigger, fromMs, lasts, why }: SilenceFields,
  isConfirmed: boolean,
) {
  return {
    kind,
    fromMs,
    forMs: parseDuration(lasts),
    why: why.trim(),
    isConfirmed,
    hosts: hosts.trim() === "" ? undefined : splitList(hosts),
    clusters: cluster === "" ? undefined : [toPattern(cluster)],
    triggers: trigger === "" ? undefined : [toPattern(trigger)],
  };
}

/** Returns a value for the hosts field that matches the given hosts and as few others as possible. */
export function formatHostsField(hosts: readonly string[]): string {
  const isPlain = hosts.every((host) => /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host));
  if (isPlain) return foldHosts(hosts);
  return hosts.map((host) => host.replace(/[^A-Za-z0-9._-]/gu, "?")).join(",");
}

/**
 * Converts a name to a pattern. Patterns cannot contain a literal asterisk, so it is replaced with a question mark,
 * which matches exactly one character.
 */
function toPattern(name: string): string {
  return name.replaceAll("*", "?");
}

/** Joins arguments into a command line, quoting them only where necessary. */
export function formatCommandLine(...words: readonly string[]): string {
  return words
    .map((word) => (/^[A-Za-z0-9_./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

/** Builds the command that cancels a silence or maintenance window. */
export function buildCancelSilenceCommand(kind: "silence" | "maintenance", id: string): string {
  return formatCommandLine("grate", kind, "--end", id);
}

/**
 * Builds a command that users run on a login node to get a sign-in link for their own account. The MUNGE credential is
 * valid only for this site.
 * @param uid the collector's user ID; no other user can read the credential
 */
export function buildMungeCommand(uid: number, origin: string, apiUrl: string): string {
  const send = formatCommandLine("curl", "-sS", "--data-binary", "@-", `${apiUrl}/sign-in/munge`);
  return `${formatCommandLine("munge", "-u", String(uid), "-s", origin)} | ${send}`;
}
