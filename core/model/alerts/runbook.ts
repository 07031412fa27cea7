/** Instructions for the built-in triggers, included with Grate. Their texts are core/runbooks/NAME.md. */

const PATH = "/runbooks/";

/** @returns the path of the trigger's runbook */
export function runbookPath(trigger: string): string {
  return `${PATH}${trigger}`;
}

/** @returns the name of an included runbook; undefined for any other address */
export function runbookName(runbook: string): string | undefined {
  return runbook.startsWith(PATH) ? runbook.slice(PATH.length) : undefined;
}

/** Names from the network must not reach commands that will be pasted into a shell. */
export function isPlainHost(host: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host);
}

/** @returns the text with HOST replaced by this name, unless it contains special characters */
export function aboutHost(text: string, host: string): string {
  return isPlainHost(host) ? text.replaceAll(/\bHOST\b/g, host) : text;
}
