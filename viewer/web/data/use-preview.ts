/** Asks the collector what a change would do while its form is being filled in. */
import { useEffect, useState } from "preact/hooks";
import { post } from "./api.js";
import { useAnswer } from "./use-response.js";

/** Waits for a pause in typing. */
const PAUSE_MS = 300;

/**
 * @param action "run/preview"
 * @param body undefined: nothing to ask yet
 * @returns `preview` only if it is about this body
 */
export function usePreview<T>(
  action: string,
  body: unknown,
): { readonly preview: T | undefined; readonly error: string } {
  const question = body === undefined ? undefined : JSON.stringify(body);
  const [asked, setAsked] = useState<string | undefined>(undefined);
  useEffect(() => {
    const timer = setTimeout(() => setAsked(question), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [question]);
  const ask = (signal: AbortSignal) => post<T>(`/do/${action}`, body, undefined, signal);
  const { answer, error } = useAnswer(asked === question ? question : undefined, ask);
  return { preview: answer, error };
}
