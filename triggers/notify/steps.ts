/**
 * Reports the steps of one delivery, such as "connected to 10.0.0.1 port 25". A test shares its receiver with real
 * alerts, so the listener is attached to the delivery's abort signal, which reaches every step anyway.
 */

export type StepListener = (step: string) => void;

const listeners = new WeakMap<AbortSignal, StepListener>();

/** Derives a signal for a delivery whose steps are passed to the listener. */
export function withStepListener(signal: AbortSignal, listener: StepListener): AbortSignal {
  const derived = AbortSignal.any([signal]);
  listeners.set(derived, listener);
  return derived;
}

/** Returns the listener of the delivery that the signal belongs to, or undefined if the delivery is not a test. */
export function getStepListener(signal: AbortSignal): StepListener | undefined {
  return listeners.get(signal);
}
