/** Says at the bottom of the page what was just done, and lets people undo it for ten seconds. */
import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { act, failureText } from "../data/act.js";
import { ApiError } from "../data/api.js";

const SHOWN_MS = 10_000;
/** Checked this often while the pointer or the focus is on it. */
const LONGER_MS = 1_000;

/** A button beside the text. */
export interface FollowUp {
  readonly title: string;
  readonly action: string;
  readonly body: unknown;
  /** Shown afterwards. */
  readonly done: string;
  /** Keyboard shortcut. */
  readonly key?: string;
}

const shown = signal<{ readonly text: string; readonly followUps: readonly FollowUp[] } | undefined>(undefined);

export function showDone(text: string, ...followUps: readonly FollowUp[]): void {
  shown.value = { text, followUps };
}

/** @param done shown afterwards */
export function undo(action: string, body: unknown, done: string): FollowUp {
  return { title: "Undo", action, body, done, key: "u" };
}

export function Done() {
  const box = useRef<HTMLDivElement>(null);
  const notice = shown.value;
  useEffect(() => {
    if (notice === undefined) return;
    const expire = () => {
      if (box.current?.matches(":hover, :focus-within")) timer = setTimeout(expire, LONGER_MS);
      else shown.value = undefined;
    };
    let timer = setTimeout(expire, SHOWN_MS);
    return () => clearTimeout(timer);
  }, [notice]);
  const follow = async (one: FollowUp) => {
    showDone("Please wait");
    try {
      await act(one.action, one.body);
      showDone(one.done);
    } catch (error) {
      showDone(error instanceof ApiError ? failureText(error) : String(error), one);
    }
  };
  return (
    <div ref={box} class={notice === undefined ? "hidden" : "popup done"} role="status" data-testid="done">
      {notice?.text}
      {notice?.followUps.map((one) => (
        <button
          key={one.title}
          type="button"
          class="button"
          data-key={one.key}
          title={one.key}
          onClick={() => follow(one)}
        >
          {one.title}
        </button>
      ))}
    </div>
  );
}
