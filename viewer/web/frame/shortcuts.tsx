import { useLayoutEffect, useRef } from "preact/hooks";
import { setParameters } from "./address.js";
import "./shortcuts.css";

/**
 * The shortcuts to list, with alternative keys separated by commas. A test checks this list against keys.ts and every
 * data-key attribute.
 */
const SHORTCUTS = [
  ["/, Ctrl K", "Search"],
  ["?", "Keyboard shortcuts"],
  ["g c", "Cluster"],
  ["g j", "Jobs"],
  ["g a", "Alerts"],
  ["g v", "Compare"],
  ["g e", "Explore"],
  ["p, n", "Previous or next host"],
  ["a", "Acknowledge"],
  ["s", "Silence"],
  ["u", "Undo"],
  ["←, →", "Move the cursor; faster with Shift"],
  ["w", "What was different?"],
  ["Esc", "Back to now"],
  ["+, -", "Zoom in or out"],
  ["[, ]", "Earlier or later"],
  ["0", "The last 24 hours"],
] as const;

/** The dialog that lists the keyboard shortcuts. `?` opens it. */
export function Shortcuts() {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog
      ref={dialog}
      class="popup shortcuts"
      aria-labelledby="shortcuts"
      onClose={() => setParameters({ keys: undefined }, false)}
    >
      <form method="dialog" class="flow">
        <h2 id="shortcuts">Keyboard shortcuts</h2>
        <button type="submit" class="button">
          Close
        </button>
      </form>
      <dl>
        {SHORTCUTS.map(([keys, description]) => (
          <div key={keys}>
            <dt>
              {keys.split(", ").map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd>{description}</dd>
          </div>
        ))}
      </dl>
    </dialog>
  );
}
