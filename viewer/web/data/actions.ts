/** Submits user-initiated changes. A request may be retried, but the change is applied only once. */
import { useRef, useState } from "preact/hooks";
import { ApiError, generateRequestId, post } from "./api.js";
import { loadMe } from "./me.js";

const ATTEMPTS_MAX = 3;
/** Timeout per attempt. It is longer than the viewer's timeout for the collector. */
const ATTEMPT_TIMEOUT_MS = 12_000;
const RETRY_DELAY_MS = 1_000;
/**
 * Status codes that mean there was no response from the viewer or the collector. The change may or may not have been
 * applied.
 */
const UNCERTAIN_STATUSES = new Set([0, 502, 504]);

/**
 * Submits an action, retrying as long as its outcome is uncertain.
 * @param action for example "acknowledge"
 * @throws ApiError with a user-facing message
 */
export async function submitAction<T>(action: string, body: unknown, requestId = generateRequestId()): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await post<T>(`/do/${action}`, body, requestId, AbortSignal.timeout(ATTEMPT_TIMEOUT_MS));
    } catch (error) {
      const status = error instanceof ApiError ? error.status : 0;
      // The user has been signed out in the meantime, or their role has changed.
      if (status === 401 || status === 403) void loadMe();
      if (!UNCERTAIN_STATUSES.has(status)) throw error;
      if (attempt === ATTEMPTS_MAX) {
        throw new ApiError(
          status,
          "No response, so the change may or may not have been applied. You can safely try again.",
        );
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
    }
  }
}

/** The state of a form's request. */
export interface ActionState {
  readonly isBusy: boolean;
  /** The error that prevented the change; undefined on success. */
  readonly failure: ApiError | undefined;
}

/**
 * Submits an action from a form and tracks the request state. If the action fails, `run` resolves to undefined and
 * `failure` contains the error.
 */
export function useAction<T>(
  action: string,
): ActionState & { readonly run: (body: unknown) => Promise<T | undefined> } {
  const [state, setState] = useState<ActionState>({ isBusy: false, failure: undefined });
  const request = useRef({ id: "", body: "" });
  const run = async (body: unknown) => {
    // If the previous request got no response, resubmitting the same data counts as a retry of the same change.
    const text = JSON.stringify(body);
    if (request.current.body !== text) request.current = { id: generateRequestId(), body: text };
    setState({ isBusy: true, failure: undefined });
    try {
      const result = await submitAction<T>(action, body, request.current.id);
      request.current = { id: "", body: "" };
      setState({ isBusy: false, failure: undefined });
      return result;
    } catch (error) {
      const failure = error instanceof ApiError ? error : new ApiError(0, String(error));
      if (!UNCERTAIN_STATUSES.has(failure.status)) request.current = { id: "", body: "" };
      setState({ isBusy: false, failure });
      return undefined;
    }
  };
  return { ...state, run };
}

/** Formats an error as a sentence. The collector's messages start with a lower-case letter. */
export function formatFailure({ message }: ApiError): string {
  const text = message;
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}
