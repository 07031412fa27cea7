/** The life cycle of everything that runs. The creator of a component stops it; components are stopped in reverse order. */
export interface Component {
  /** Resolves when the component is working, rejects if it cannot. Called once, unless the component allows more. */
  start(): Promise<void>;
  /** Idempotent. Nothing is emitted after it resolves. Never rejects. */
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

export async function stopAll(components: readonly Component[]): Promise<void> {
  for (const component of [...components].reverse()) await component.stop();
}
