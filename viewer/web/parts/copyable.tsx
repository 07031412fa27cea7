/** Buttons that copy the page URL or a command to the clipboard. */
import { useState } from "preact/hooks";
import "./copyable.css";

const SHOWN_MS = 2_000;

function useClipboard() {
  const [state, setState] = useState<"" | "copied" | "failed">("");
  const copy = async (text: string) => {
    const isCopied = await writeClipboard(text);
    setState(isCopied ? "copied" : "failed");
    if (isCopied) setTimeout(() => setState(""), SHOWN_MS);
  };
  return [state, copy] as const;
}

/** A button that copies the page URL, which includes all selections. */
export function CopyLink() {
  const [state, copy] = useClipboard();
  return (
    <button type="button" class="button" onClick={() => copy(location.href)}>
      {state === "copied" ? "Copied" : "Copy link"}
    </button>
  );
}

/** Shows a command or snippet with a button that copies it. */
export function Copyable({ text, label }: { text: string; label: string }) {
  const [state, copy] = useClipboard();
  return (
    <div class="copyable">
      <pre data-testid="copyable">{text}</pre>
      <button type="button" class="link" aria-label={`Copy: ${label}`} onClick={() => copy(text)}>
        Copy
      </button>
      <span class="copied tone" data-tone="good" role="status">
        {state === "copied" && "Copied"}
        {state === "failed" && "Select the text to copy it"}
      </span>
    </div>
  );
}

/**
 * Copies text to the clipboard and returns whether it succeeded. A fallback is needed because browsers disable the
 * Clipboard API for remote pages served over plain HTTP.
 */
async function writeClipboard(text: string): Promise<boolean> {
  if (navigator.clipboard === undefined) return copySelected(text);
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copySelected(text);
  }
}

function copySelected(text: string): boolean {
  const field = document.createElement("textarea");
  field.value = text;
  field.className = "hidden";
  document.body.append(field);
  field.select();
  try {
    // execCommand is deprecated, but there is no alternative without the Clipboard API.
    return document.execCommand("copy");
  } finally {
    field.remove();
  }
}
