/** Debian's Chromium, started inside a namespace or an isolated machine and driven by playwright-core. */
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { CHROMIUM_FLAGS } from "../../setup/peers.mjs";

/**
 * Gives the browser's pages the same timeout as `expect.poll` in CI, because Playwright's default of 30 s is too short
 * on a busy machine.
 */
export function withLongTimeout(browser: Browser): Browser {
  return browser.on("context", (context) => context.setDefaultTimeout(120_000));
}

/** Launches Chromium inside a network namespace. */
export const launchBrowser = (namespace: string, folder: string) =>
  launchBrowserVia(`ip netns exec ${namespace}`, folder);

/**
 * Launches Chromium through a wrapper script that is written to `folder`.
 * @param commandPrefix runs a command in the target environment
 */
export async function launchBrowserVia(commandPrefix: string, folder: string): Promise<Browser> {
  const wrapper = join(folder, "chromium-in-namespace");
  writeFileSync(wrapper, `#!/bin/sh\nexec ${commandPrefix} chromium-headless-shell "$@"\n`);
  chmodSync(wrapper, 0o755);
  return withLongTimeout(await chromium.launch({ executablePath: wrapper, args: CHROMIUM_FLAGS }));
}
