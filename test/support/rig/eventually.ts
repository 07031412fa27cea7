/** Helpers for waiting on real programs, whose timing is unpredictable. */

/**
 * A single generous timeout for all waits. A shorter timeout would only cause failures on busy machines. It expires
 * before the test timeout, because a test timeout error does not say what the test was waiting for.
 */
const TIMEOUT_MS = 240_000;
/** The default interval between checks. */
const POLL_INTERVAL_MS = 200;

/**
 * Retries a check until it no longer throws.
 * @param limitMs overrides the timeout; only for benchmarks that must wait longer than tests are allowed to
 * @returns the check's result
 * @throws the check's last error if it never succeeds
 */
export async function eventually<T>(
  description: string,
  check: () => T | Promise<T>,
  pauseMs = POLL_INTERVAL_MS,
  limitMs = TIMEOUT_MS,
): Promise<T> {
  const startMs = performance.now();
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() - startMs > limitMs) {
        throw new Error(`${description}: not within ${limitMs / 1000} s: ${(error as Error).message}`, {
          cause: error,
        });
      }
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
