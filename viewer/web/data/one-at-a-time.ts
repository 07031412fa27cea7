/**
 * Wraps a task so that its runs never overlap. Calls made during a run are coalesced into a single follow-up run, so a
 * slow task always finishes and the last call is never lost.
 * @param task must not reject
 * @returns a function that starts a run; its promise resolves when a run that started after the call has finished
 */
export function oneAtATime(task: () => Promise<void>): () => Promise<void> {
  let last = Promise.resolve();
  let isQueued = false;
  return () => {
    if (isQueued) return last;
    isQueued = true;
    last = last.then(() => {
      isQueued = false;
      return task();
    });
    return last;
  };
}
