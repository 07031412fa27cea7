/** Detects whether a page is loading, and whether it shows an empty state. */
import type { Page } from "playwright-core";

/** Matches "No alerts", "no values", "Nothing fires", "0 of 0 hosts up", and the year shown by an unset clock. */
const EMPTY_STATE =
  /^(no|none|nothing|nobody|there (is|are) no\w*|all is well|everything works|0 (of 0|that|running|clusters))\b|\b19(69|70)\b/i;
/** Selector for elements to ignore. Form options say nothing about the data. */
const IGNORED = "option, noscript";

/** Records empty-state messages from the next navigation on, however briefly they are shown. */
export async function recordEmptyStates(page: Page): Promise<void> {
  await page.addInitScript(
    ([source, ignored]) => {
      const emptyStatePattern = new RegExp(source, "i");
      const seen = new Set<string>();
      const scan = () => {
        const texts = document.createTreeWalker(document, NodeFilter.SHOW_TEXT);
        for (let node = texts.nextNode(); node !== null; node = texts.nextNode()) {
          const text = node.textContent?.trim() ?? "";
          if (emptyStatePattern.test(text) && node.parentElement?.closest(ignored) === null) seen.add(text);
        }
      };
      new MutationObserver(scan).observe(document, { subtree: true, childList: true, characterData: true });
      let now: string[] = [];
      const takeEmptyStates = () => {
        const before = [...seen].filter((text) => !now.includes(text));
        seen.clear();
        scan();
        now = [...seen];
        seen.clear();
        return { before, now };
      };
      Object.assign(window, { takeEmptyStates });
    },
    [EMPTY_STATE.source, IGNORED] as const,
  );
}

/** Returns the empty-state messages that appeared since the last call (`before`) and those on the page (`now`). */
export function takeEmptyStates(page: Page): Promise<{ before: string[]; now: string[] }> {
  return page.evaluate("takeEmptyStates()");
}

/**
 * Checks whether the page is still loading. Waits for the next frame, so that a newly opened page has been rendered.
 */
export function isBusy(page: Page): Promise<boolean> {
  return page.evaluate(async () => {
    await new Promise(requestAnimationFrame);
    // Charts far down the page are not requested until the user scrolls to them.
    const isInView = (element: Element) => element.getBoundingClientRect().top < innerHeight;
    const waiting = [...document.querySelectorAll("[aria-busy], [data-waiting]")];
    return document.querySelector("main") === null || waiting.some(isInView);
  });
}
