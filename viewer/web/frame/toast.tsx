/** A toast at the bottom of the page that confirms the last action and offers to undo it for ten seconds. */
import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { formatFailure, submitAction } from "../data/actions.js";
import { ApiError } from "../data/api.js";

const DISPLAY_DURATION_MS = 10_000;
/** While the toast is hovered or focused, its expiry is rechecked at this interval. */
const RECHECK_INTERVAL_MS = 1_000;

/** An action button shown beside the toast's text. */
export interface FollowUp {
  readonly title: string;
  readonly action: string;
  readonly body: unknown;
  /** The message to show once the action has succeeded. */
  readonly done: string;
  /** Keyboard shortcut. */
  readonly key?: string;
}

const toast = signal<{ readonly text: string; readonly followUps: readonly FollowUp[] } | undefined>(undefined);

/** Shows a toast with a button for each follow-up, replacing any previous toast. */
export function showToast(text: string, ...followUps: readonly FollowUp[]): void {
  toast.value = { text, followUps };
}

/**
 * Creates an Undo button for a toast.
 * @param done the message to show once the action has succeeded
 */
export function createUndo(action: string, body: unknown, done: string): FollowUp {
  return { title: "Undo", action, body, done, key: "u" };
}

/** Renders the current toast, and hides it when it expires. */
export function Toast() {
  const box = useRef<HTMLDivElement>(null);
  const notice = toast.value;
  useEffect(() => {
    if (notice === undefined) return;
    const expire = () => {
      if (box.current?.matches(":hover, :focus-within")) timer = setTimeout(expire, RECHECK_INTERVAL_MS);
      else toast.value = undefined;
    };
    let timer = setTimeout(expire, DISPLAY_DURATION_MS);
    return () => clearTimeout(timer);
  }, [notice]);
  const runFollowUp = async (followUp: FollowUp) => {
    showToast("Please wait");
    try {
      await submitAction(followUp.action, followUp.body);
      showToast(followUp.done);
    } catch (error) {
      showToast(error instanceof ApiError ? formatFailure(error) : String(error), followUp);
    }
  };
  return (
    <div ref={box} class={notice === undefined ? "hidden" : "popup done"} role="status" data-testid="done">
      {notice?.text}
      {notice?.followUps.map((followUp) => (
        <button
          key={followUp.title}
          type="button"
          class="button"
          data-key={followUp.key}
          title={followUp.key}
          onClick={() => runFollowUp(followUp)}
        >
          {followUp.title}
        </button>
      ))}
    </div>
  );
}
