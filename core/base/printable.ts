/**
 * Makes text from the network safe to use in emails, logs and command environment variables. Characters that break
 * lines, move the cursor or reverse the text direction are replaced with question marks.
 */

// Matches C0 and C1 control characters, DEL, unpaired surrogates, line separators and bidirectional control characters.
const UNPRINTABLE = /[\u0000-\u001f\u007f-\u009f\p{Cs}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
const UNPRINTABLE_IN_LINES =
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\p{Cs}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
/** Matches unprintable or invisible characters that JSON.stringify does not escape. */
const UNPRINTABLE_IN_JSON = /[\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

/**
 * Returns the text as one printable line of at most lengthMax UTF-16 code units, ending in "..." if it was truncated.
 */
export function printable(text: string, lengthMax: number): string {
  return truncate(text.replace(UNPRINTABLE, "?"), lengthMax);
}

/** Sanitizes and truncates a name from the network for use in messages. */
export function printableName(name: string): string {
  return printable(name, 100);
}

/** Returns equivalent JSON that is safe to print on a terminal. */
export function escapeJson(json: string): string {
  return json.replace(
    UNPRINTABLE_IN_JSON,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Sanitizes the output of a command. Like printable, but keeps line feeds and tabs, and does not truncate. */
export function printableLines(text: string): string {
  return text.replaceAll("\r\n", "\n").replace(UNPRINTABLE_IN_LINES, "?");
}

function truncate(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  return `${text.slice(0, lengthMax - 3).replace(/[\ud800-\udbff]$/, "")}...`;
}
