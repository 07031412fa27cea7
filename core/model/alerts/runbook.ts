/** The runbooks for the built-in triggers, which ship with Grate. Their content is in core/runbooks/NAME.md. */

const PATH_PREFIX = "/runbooks/";

/** Returns the URL path of a built-in trigger's runbook. */
export function getRunbookPath(trigger: string): string {
  return `${PATH_PREFIX}${trigger}`;
}

/** Extracts the name of a built-in runbook from its path; undefined for any other URL. */
export function parseRunbookPath(runbook: string): string | undefined {
  return runbook.startsWith(PATH_PREFIX) ? runbook.slice(PATH_PREFIX.length) : undefined;
}

/**
 * Whether a host name is safe to paste into a shell. Names come from the network, so unsafe names must not appear in
 * commands.
 */
export function isPlainHost(host: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host);
}

/** Replaces HOST in the text with the host's name, unless the name contains special characters. */
export function substituteHost(text: string, host: string): string {
  return isPlainHost(host) ? text.replaceAll(/\bHOST\b/g, host) : text;
}
