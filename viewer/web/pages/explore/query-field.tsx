/** One query: a plain text field until the editor has loaded. */
import { useEffect, useRef, useState } from "preact/hooks";
import { overview } from "../../data/live.js";
import { BASE } from "../../frame/address.js";
import { formatCount } from "../../text/numbers.js";
import type { Editor } from "./editor.js";

interface Props {
  /** The current text. */
  readonly text: string;
  /** The query that was run last. The editor only takes over changes of this one, since it reports the current text itself. */
  readonly asked: string;
  readonly label: string;
  /** "" if there is none. */
  readonly fault: string;
  readonly faultAt: number | undefined;
  readonly onChange: (text: string) => void;
  readonly onRun: () => void;
}

export function QueryField({ text, asked, label, fault, faultAt, onChange, onRun }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plain = useRef<HTMLTextAreaElement>(null);
  const editor = useRef<Editor | undefined>(undefined);
  const [isReady, setReady] = useState(false);
  // The editor is created once, but must call the latest functions.
  const latest = useRef({ text, onChange, onRun });
  latest.current = { text, onChange, onRun };

  useEffect(() => {
    let isGone = false;
    import("./editor.js").then(
      ({ createEditor }) => {
        if (isGone || host.current === null) return;
        const hadFocus = document.activeElement === plain.current;
        editor.current = createEditor(host.current, {
          text: latest.current.text,
          label,
          placeholder: "A metric, or a query in PromQL",
          apiPrefix: `${BASE}prometheus/api/v1`,
          metrics: overview.peek()?.metrics.map(({ name }) => name) ?? [],
          onChange: (changed) => latest.current.onChange(changed),
          onRun: () => latest.current.onRun(),
        });
        setReady(true);
        if (hadFocus) editor.current.focus();
      },
      // The plain field keeps working.
      () => {},
    );
    return () => {
      isGone = true;
      editor.current?.destroy();
    };
  }, []);

  useEffect(() => editor.current?.setText(asked), [asked]);
  useEffect(() => editor.current?.setFault(faultAt, fault), [fault, faultAt, isReady]);

  return (
    <div class="query-field" data-fault={fault === "" ? undefined : ""}>
      <div ref={host} class="query-editor" data-testid="query-editor" hidden={!isReady} />
      {!isReady && (
        <textarea
          ref={plain}
          rows={1}
          aria-label={label}
          placeholder="A metric, or a query in PromQL"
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
      {fault !== "" && (
        <p class="query-fault" data-tone="critical" role="alert" data-testid="query-fault">
          {faultAt === undefined ? fault : `At character ${formatCount(faultAt + 1)}: ${fault}`}
        </p>
      )}
    </div>
  );
}
