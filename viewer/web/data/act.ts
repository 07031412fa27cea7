/** Sends changes that people make. A request may be repeated, but its change is made only once. */
import { useRef, useState } from "preact/hooks";
import { ApiError, newRequestId, post } from "./api.js";
import { loadMe } from "./me.js";

const TRIES = 3;
/** Longer than the viewer waits for the collector. */
const TRY_MS = 12_000;
const PAUSE_MS = 1_000;
/** No answer, or none from the collector: the change may have been made. */
const IS_UNCERTAIN = new Set([0, 502, 504]);

/**
 * @param action "acknowledge"
 * @throws ApiError with a message for the reader
 */
export async function act<T>(action: string, body: unknown, requestId = newRequestId()): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await post<T>(`/do/${action}`, body, requestId, AbortSignal.timeout(TRY_MS));
    } catch (error) {
      const status = error instanceof ApiError ? error.status : 0;
      // Signed out meanwhile, or the role has changed.
      if (status === 401 || status === 403) void loadMe();
      if (!IS_UNCERTAIN.has(status)) throw error;
      if (tries === TRIES) {
        throw new ApiError(status, "No answer, so this may or may not have been done. You can safely try again.");
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }
}

/** The state of a form's request. */
export interface Acting {
  readonly isBusy: boolean;
  /** Why nothing was changed; undefined after a success. */
  readonly failure: ApiError | undefined;
}

/** @returns `run` resolves to undefined if nothing was changed; `failure` then has the reason */
export function useAct<T>(action: string): Acting & { readonly run: (body: unknown) => Promise<T | undefined> } {
  const [acting, setActing] = useState<Acting>({ isBusy: false, failure: undefined });
  const request = useRef({ id: "", body: "" });
  const run = async (body: unknown) => {
    // Submitting the same data again after a request without an answer repeats the same change.
    const text = JSON.stringify(body);
    if (request.current.body !== text) request.current = { id: newRequestId(), body: text };
    setActing({ isBusy: true, failure: undefined });
    try {
      const done = await act<T>(action, body, request.current.id);
      request.current = { id: "", body: "" };
      setActing({ isBusy: false, failure: undefined });
      return done;
    } catch (error) {
      const failure = error instanceof ApiError ? error : new ApiError(0, String(error));
      if (!IS_UNCERTAIN.has(failure.status)) request.current = { id: "", body: "" };
      setActing({ isBusy: false, failure });
      return undefined;
    }
  };
  return { ...acting, run };
}

/** The message as a sentence: the collector's messages start with a lower-case letter. */
export function failureText({ message }: ApiError): string {
  const text = message;
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}
