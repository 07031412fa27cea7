/**
 * The query editor: CodeMirror with Prometheus's PromQL support. It is lazy-loaded when the page is opened, because it
 * is larger than the rest of the app.
 */
import { autocompletion, closeBrackets, closeBracketsKeymap, completionKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, insertNewline } from "@codemirror/commands";
import { bracketMatching, HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, placeholder } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { PromQLExtension } from "@prometheus-io/codemirror-promql";

export interface EditorOptions {
  readonly text: string;
  /** The accessible name, for screen readers. */
  readonly label: string;
  readonly placeholder: string;
  /** URL of the Prometheus API, without a trailing slash. */
  readonly apiPrefix: string;
  readonly fetch: (url: RequestInfo, options?: RequestInit) => Promise<Response>;
  readonly metrics: readonly string[];
  onChange(text: string): void;
  onRun(): void;
}

export interface Editor {
  setText(text: string): void;
  /**
   * Marks an error in the text.
   * @param at offset of the error; undefined clears it
   */
  setError(at: number | undefined, message: string): void;
  focus(): void;
  destroy(): void;
}

/** The editor theme, which takes its colours from the page's CSS custom properties. */
const THEME = EditorView.theme({
  "&": { fontSize: "13px" },
  "&.cm-focused": { outline: "none" },
  ".cm-content": {
    padding: "6px 0",
    caretColor: "var(--text)",
    fontFamily: "ui-monospace, Menlo, Consolas, monospace",
  },
  ".cm-line": { padding: "0 10px" },
  ".cm-cursor": { borderLeftColor: "var(--text)" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    background: "var(--accent-soft)",
  },
  ".cm-matchingBracket, &.cm-focused .cm-matchingBracket": { background: "var(--accent-soft)" },
  ".cm-tooltip": {
    background: "var(--surface)",
    color: "var(--text)",
    border: "1px solid var(--line)",
    borderRadius: "var(--radius)",
    boxShadow: "var(--shadow)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]": {
    background: "var(--accent)",
    color: "var(--on-accent)",
  },
  ".cm-placeholder": { color: "var(--quiet)" },
  ".cm-completionDetail": { color: "var(--quiet)", fontStyle: "normal" },
  "li[aria-selected] .cm-completionDetail": { color: "inherit" },
  ".cm-lintRange-error": {
    backgroundImage: "none",
    textDecoration: "underline wavy var(--critical-mark)",
    textUnderlineOffset: "3px",
  },
});

const COLOURS = HighlightStyle.define([
  { tag: [tags.keyword, tags.operatorKeyword, tags.modifier], color: "var(--series-2)" },
  { tag: tags.function(tags.variableName), color: "var(--accent)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--good)" },
  { tag: [tags.number, tags.literal], color: "var(--warning)" },
  { tag: tags.comment, color: "var(--quiet)" },
]);

/**
 * Creates a PromQL editor with completion and syntax highlighting.
 * @param host the element to mount the editor in. A shadow root is attached to it, because the page's Content Security
 *   Policy does not let CodeMirror add styles anywhere else.
 */
export function createEditor(host: HTMLElement, options: EditorOptions): Editor {
  const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
  const language = new PromQLExtension().activateLinter(false).setComplete({
    remote: {
      apiPrefix: options.apiPrefix,
      fetchFn: options.fetch,
      httpErrorHandler: () => {},
      cache: { initialMetricList: [...options.metrics] },
    },
  });
  const run = () => {
    options.onRun();
    return true;
  };
  const extensions = [
    history(),
    closeBrackets(),
    bracketMatching(),
    // This comes before the keymap, so that Enter accepts a completion if there is one.
    autocompletion(),
    keymap.of([
      { key: "Enter", run, shift: insertNewline },
      ...closeBracketsKeymap,
      ...completionKeymap,
      ...historyKeymap,
      ...defaultKeymap,
    ]),
    EditorView.lineWrapping,
    placeholder(options.placeholder),
    EditorView.contentAttributes.of({ "aria-label": options.label }),
    EditorView.updateListener.of((update) => {
      if (update.docChanged) options.onChange(update.state.doc.toString());
    }),
    language.asExtension(),
    syntaxHighlighting(COLOURS),
    THEME,
  ];
  // From outside the shadow root, the editor does not look like a text field, so the page's shortcuts would fire while
  // the user is typing.
  host.addEventListener("keydown", (event) => event.stopPropagation());
  const view = new EditorView({ state: EditorState.create({ doc: options.text, extensions }), parent: root, root });
  return {
    setText(text) {
      if (text === view.state.doc.toString()) return;
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
    },
    setError(at, message) {
      const end = view.state.doc.length;
      // If something is missing at the end of the text, the last character is marked.
      const from = Math.max(0, Math.min(at ?? 0, end - 1));
      const wordLength = /^[\w.:]+/.exec(view.state.sliceDoc(from))?.[0].length ?? 1;
      const diagnostic = { from, to: Math.min(end, from + wordLength), severity: "error" as const, message };
      view.dispatch(setDiagnostics(view.state, at === undefined || end === 0 ? [] : [diagnostic]));
    },
    focus: () => view.focus(),
    destroy() {
      language.destroy();
      view.destroy();
    },
  };
}
