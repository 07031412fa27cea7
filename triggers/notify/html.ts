/** Severity colors, matching the web view's light theme. */
export const SEVERITY_COLORS = { critical: "#b3261e", warning: "#d98200", info: "#2b5f9e" } as const;

/** Severity colors for text, adjusted to be readable on white. */
export const SEVERITY_TEXT_COLORS = { ...SEVERITY_COLORS, warning: "#8a5300" } as const;

export const ENDED_COLOR = "#1f7a46";

/** Escapes text for use in HTML, including attribute values. */
export function escapeHtml(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replaceAll("'", "&#39;");
}
