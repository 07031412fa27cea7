/** Debian's Chromium, started inside a namespace or a machine of its own, driven by playwright-core. */
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { CHROMIUM_FLAGS } from "../../setup/peers.mjs";

/** Makes its pages wait as long as `expect.poll` does in CI: Playwright's 30 s are too short on a busy machine. */
export function patient(browser: Browser): Browser {
  return browser.on("context", (context) => context.setDefaultTimeout(120_000));
}

export const launchBrowser = (namespace: string, folder: string) =>
  launchBrowserBy(`ip netns exec ${namespace}`, folder);

/** @param enter the beginning of a command that is to run there */
export async function launchBrowserBy(enter: string, folder: string): Promise<Browser> {
  const wrapper = join(folder, "chromium-in-namespace");
  writeFileSync(wrapper, `#!/bin/sh\nexec ${enter} chromium-headless-shell "$@"\n`);
  chmodSync(wrapper, 0o755);
  return patient(await chromium.launch({ executablePath: wrapper, args: CHROMIUM_FLAGS }));
}
