import { useEffect, useRef, useState } from "preact/hooks";
import { overview } from "../../data/live.js";
import { fetchWithSession } from "../../data/session-key.js";
import { BASE } from "../../frame/address.js";
import { formatCount } from "../../text/numbers.js";
import type { Editor } from "./editor.js";

interface Props {
  /** The current text. */
  readonly text: string;
  /**
   * The most recently submitted query. The editor syncs with this prop rather than with `text`, because `text` comes
   * from the editor itself.
   */
  readonly submitted: string;
  readonly label: string;
  /** The error message; "" if there is none. */
  readonly error: string;
  readonly errorOffset: number | undefined;
  readonly onChange: (text: string) => void;
  readonly onRun: () => void;
}

/** The input field for one query, including its error message. It is a plain text field until the editor has loaded. */
export function QueryField({ text, submitted, label, error, errorOffset, onChange, onRun }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plain = useRef<HTMLTextAreaElement>(null);
  const editor = useRef<Editor | undefined>(undefined);
  const [isReady, setReady] = useState(false);
  // The editor is created once, but must call the latest callbacks.
  const latest = useRef({ text, onChange, onRun });
  latest.current = { text, onChange, onRun };

  useEffect(() => {
    let isUnmounted = false;
    import("./editor.js").then(
      ({ createEditor }) => {
        if (isUnmounted || host.current === null) return;
        const hadFocus = document.activeElement === plain.current;
        editor.current = createEditor(host.current, {
          text: latest.current.text,
          label,
          placeholder: "Metric name or PromQL query",
          apiPrefix: `${BASE}prometheus/api/v1`,
          fetch: fetchWithSession,
          metrics: overview.peek()?.metrics.map(({ name }) => name) ?? [],
          onChange: (changed) => latest.current.onChange(changed),
          onRun: () => latest.current.onRun(),
        });
        setReady(true);
        if (hadFocus) editor.current.focus();
      },
      // If the editor fails to load, the plain field keeps working.
      () => {},
    );
    return () => {
      isUnmounted = true;
      editor.current?.destroy();
    };
  }, []);

  useEffect(() => editor.current?.setText(submitted), [submitted]);
  useEffect(() => editor.current?.setError(errorOffset, error), [error, errorOffset, isReady]);

  return (
    <div class="query-field" data-fault={error === "" ? undefined : ""}>
      <div ref={host} class="query-editor" data-testid="query-editor" hidden={!isReady} />
      {!isReady && (
        <textarea
          ref={plain}
          rows={1}
          aria-label={label}
          placeholder="Metric name or PromQL query"
          spellcheck={false}
          value={text}
          onInput={(event) => onChange(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== "Enter" || event.shiftKey) return;
            event.preventDefault();
            onRun();
          }}
        />
      )}
      {error !== "" && (
        <p class="query-fault" data-tone="critical" role="alert" data-testid="query-fault">
          {errorOffset === undefined ? error : `At character ${formatCount(errorOffset + 1)}: ${error}`}
        </p>
      )}
    </div>
  );
}
