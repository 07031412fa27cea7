import { RrdError } from "../rrd-error.js";

/** Runs a function, and adds a prefix to the message of any RrdError that it throws. */
export function withErrorPrefix<T>(prefix: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof RrdError ? new RrdError(prefix + error.message) : error;
  }
}
