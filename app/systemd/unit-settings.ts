/** Parses the settings of the collector's unit that receivers depend on. Administrators add them in drop-ins. */
import type { UnitProperties } from "./unit-status.js";

/** Where systemd puts the collector's credentials. The directory exists only while the collector runs. */
export const CREDENTIALS_DIRECTORY = "/run/credentials/grate-collector.service";

/** The file in the state directory that saved-receivers.ts describes. */
export const RECEIVERS_FILE_NAME = "receivers.json";

export interface Credential {
  readonly name: string;
  /** The files that may hold it, in order of preference. Empty if the unit contains the value. */
  readonly paths: readonly string[];
  readonly value: string;
  readonly isEncrypted: boolean;
}

/** Lists the credentials in the output of `systemctl cat`. `systemctl show` does not print them. */
export function parseCredentials(unitText: string): Credential[] {
  const settings = unitText.replaceAll(/\\\n\s*/g, "").matchAll(/^\s*(Load|Set)Credential(Encrypted)?\s*=(.*)$/gm);
  const byVerb: Record<string, Credential[]> = { Set: [], Load: [] };
  for (const [, verb = "", encrypted, setting = ""] of settings) {
    const [, name = "", source = name] = /^([^:]*)(?::(.*))?$/.exec(setting.trim()) ?? [];
    const stores = ["/etc", "/run", "/usr/lib"].map((top) => `${top}/credstore${encrypted ? ".encrypted" : ""}`);
    const paths = source.startsWith("/") ? [source] : stores.map((store) => `${store}/${source}`);
    const location = verb === "Set" ? { paths: [], value: source } : { paths, value: "" };
    // An empty assignment resets the list.
    byVerb[verb] = name === "" ? [] : [...(byVerb[verb] ?? []), { name, ...location, isEncrypted: !!encrypted }];
  }
  return Object.values(byVerb).flat();
}

/** Returns the variables that Environment= sets. */
export function parseEnvironment(unit: UnitProperties): Record<string, string> {
  const words = unit["Environment"]?.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
  return parseEnvironmentFile(words.map(unquote).join("\n"), (value) => value);
}

/** Lists the paths that EnvironmentFile= names. */
export function listEnvironmentFiles(unit: UnitProperties): string[] {
  return unit["EnvironmentFiles"]?.match(/^\/.*(?= \(ignore_errors=)/gm) ?? [];
}

/** Parses lines of the form NAME=VALUE. */
export function parseEnvironmentFile(
  text: string,
  parseValue = (value: string) => unquote(value.trim()),
): Record<string, string> {
  const assignments = [...text.matchAll(/^\s*(\w+)[ \t]*=(.*)$/gm)];
  return Object.fromEntries(assignments.map(([, name = "", value = ""]) => [name, parseValue(value)]));
}

function unquote(text: string): string {
  if (/^'.*'$/.test(text)) return text.slice(1, -1);
  return /^".*"$/.test(text) ? text.slice(1, -1).replaceAll(/\\(["\\`$])/g, "$1") : text;
}

/** Returns the configuration file and the state directory from the collector's command line. */
export function parsePaths(unit: UnitProperties): { readonly file: string; readonly stateDir: string } {
  const command = unit["ExecStart"] ?? "";
  return {
    file: / (?:-c|--config)[ =](\S+)/.exec(command)?.[1] ?? "/etc/grate/grate.yaml",
    stateDir: / --state[ =](\S+)/.exec(command)?.[1] ?? `/var/lib/${unit["StateDirectory"]?.split(" ")[0] || "grate"}`,
  };
}
