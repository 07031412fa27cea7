/** Keeps SIGHUP from killing a service that is still starting. This file has no imports, so that it loads at once. */

const hungUp = new WeakSet<NodeJS.Process>();

/** Catches SIGHUP from now on, and remembers it for `hasReceivedHangup`. */
export function catchHangups(process: NodeJS.Process): void {
  process.on("SIGHUP", () => hungUp.add(process));
}

/** Returns whether SIGHUP has arrived since `catchHangups` was called. */
export function hasReceivedHangup(process: NodeJS.Process): boolean {
  return hungUp.has(process);
}
