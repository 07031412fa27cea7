import { useEffect, useState } from "preact/hooks";
import { post } from "./api.js";
import { useResponse } from "./use-response.js";

/** How long typing must pause before a preview is requested. */
const DEBOUNCE_MS = 300;

/**
 * Requests a preview of a change while the user fills in its form. Never returns a stale preview for an earlier body.
 * @param action for example "run/preview"
 * @param body undefined if there is nothing to preview yet
 */
export function usePreview<T>(
  action: string,
  body: unknown,
): { readonly preview: T | undefined; readonly error: string } {
  const requestKey = body === undefined ? undefined : JSON.stringify(body);
  const [debouncedKey, setDebouncedKey] = useState<string | undefined>(undefined);
  useEffect(() => {
    const timer = setTimeout(() => setDebouncedKey(requestKey), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [requestKey]);
  const load = (signal: AbortSignal) => post<T>(`/do/${action}`, body, undefined, signal);
  const { response, error } = useResponse(debouncedKey === requestKey ? requestKey : undefined, load);
  return { preview: response, error };
}
