/** Buttons that copy: the address of the page, or a command beside it. */
import { useState } from "preact/hooks";
import "./copyable.css";

const SHOWN_MS = 2_000;

function useCopying() {
  const [state, setState] = useState<"" | "copied" | "failed">("");
  const copy = async (text: string) => {
    const isCopied = await writeClipboard(text);
    setState(isCopied ? "copied" : "failed");
    if (isCopied) setTimeout(() => setState(""), SHOWN_MS);
  };
  return [state, copy] as const;
}

/** Copies the address of the page, which includes all choices. */
export function CopyLink() {
  const [state, copy] = useCopying();
  return (
    <button type="button" class="button" onClick={() => copy(location.href)}>
      {state === "copied" ? "Copied" : "Copy link"}
    </button>
  );
}

export function Copyable({ text, label }: { text: string; label: string }) {
  const [state, copy] = useCopying();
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

/** Browsers offer no clipboard over plain HTTP from another machine. @returns whether the text was copied */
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
    // Deprecated, but the only way in this case.
    return document.execCommand("copy");
  } finally {
    field.remove();
  }
}
