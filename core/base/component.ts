/**
 * The lifecycle interface of all long-running components. A component is stopped by its creator, and components are
 * stopped in reverse start order.
 */
export interface Component {
  /**
   * Starts the component. Resolves once it is running, and rejects if it cannot start. Called only once, unless the
   * component supports restarting.
   */
  start(): Promise<void>;
  /** Stops the component. No events are emitted after the promise resolves. Idempotent, and never rejects. */
  stop(): Promise<void>;
}

/** Starts components in order. If one fails, those already started are stopped. */
export async function startAll(components: readonly Component[]): Promise<void> {
  const started: Component[] = [];
  try {
    for (const component of components) {
      started.push(component);
      await component.start();
    }
  } catch (error) {
    await stopAll(started);
    throw error;
  }
}

/** Stops components one at a time, in reverse order. */
export async function stopAll(components: readonly Component[]): Promise<void> {
  for (const component of [...components].reverse()) await component.stop();
}
