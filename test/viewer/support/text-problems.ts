/** Finds text that cannot be read on a page: overlapping, clipped, or shortened so that it could be one of several names. */
import type { Page } from "playwright-core";

/** A line of a text node, in px of the window. */
interface Piece {
  readonly text: string;
  readonly where: string;
  readonly box: Pick<DOMRect, "left" | "right" | "top" | "bottom">;
  readonly isClipped: boolean;
}

/** Glyphs do not fill their boxes completely. */
const SLACK_PX = 1.5;

/** @param names of hosts, racks and so on @returns one line for each kind of fault and place, with an example */
export async function textFaultsOf(page: Page, names: readonly string[] = []): Promise<string[]> {
  const pieces = (await page.evaluate(piecesOfPage, SLACK_PX)).sort((a, b) => a.box.top - b.box.top);
  const faults = new Map<string, string>();
  for (const [i, { text, where, box, isClipped }] of pieces.entries()) {
    if (isClipped) faults.set(`clipped: ${where}`, text);
    if (isAmbiguous(text, names)) faults.set(`ambiguous: ${where}`, text);
    for (let k = i + 1; (pieces[k]?.box.top ?? box.bottom) < box.bottom - SLACK_PX; k++) {
      const other = pieces[k] as Piece;
      const sharedPx = Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
      if (sharedPx > SLACK_PX) faults.set(`overlap: ${where} and ${other.where}`, `${text} / ${other.text}`);
    }
  }
  const overflowPx = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  if (overflowPx > 0) faults.set("overflow: the page", `${overflowPx} px`);
  return [...faults].map(([fault, example]) => `${fault} (${example})`);
}

/** Whether a shortened word such as "physics…04…" fits several names. */
function isAmbiguous(text: string, names: readonly string[]): boolean {
  return (text.match(/[\w.-]*…[\w.…-]*/g) ?? []).some((word) => {
    const pattern = new RegExp(`^${word.replaceAll(".", "\\.").replace(/…+/g, ".*")}$`);
    // Racks and hosts may have the same numbers, but are shown in different places.
    const kinds = names.filter((name) => pattern.test(name)).map((name) => name.replace(/\d+/g, ""));
    return /\w/.test(word) && new Set(kinds).size < kinds.length;
  });
}

/** Runs in the page. */
function piecesOfPage(slackPx: number): Piece[] {
  const range = document.createRange();
  const rectsOf = (node: Text, end = node.length) => {
    range.setStart(node, 0);
    range.setEnd(node, end);
    // A line with an ellipsis has a second box for its visible part.
    return [...range.getClientRects()].filter(({ top }, i, all) => top !== all[i - 1]?.top);
  };
  /** The boxes around an element that cut off their contents. */
  const framesOf = (element: Element | null): { frame: DOMRect; style: CSSStyleDeclaration }[] => {
    if (element === null) return [];
    const style = getComputedStyle(element);
    // What is outside of a scrolling box can be reached.
    if (style.overflowX === "auto") return [];
    const isCutting = style.overflowX !== "visible" && style.display !== "inline";
    return [
      ...(isCutting ? [{ frame: element.getBoundingClientRect(), style }] : []),
      ...framesOf(element.parentElement),
    ];
  };
  const pieceOf = (node: Text, parent: Element, rect: DOMRect): Piece[] => {
    // Without the space above and below the letters.
    const box = {
      left: rect.left,
      right: rect.right,
      top: rect.top + rect.height / 6,
      bottom: rect.bottom - rect.height / 6,
    };
    let [text, isClipped] = [node.data, false];
    for (const { frame, style } of framesOf(parent)) {
      if (style.textOverflow === "ellipsis" && box.right > frame.right + slackPx) {
        let end = node.length;
        // The ellipsis takes the place of about two letters.
        while (end > 0 && (rectsOf(node, end).at(-1)?.right ?? 0) > frame.right - rect.height) end--;
        if (end === 0) return [];
        [text, box.right] = [`${text.slice(0, end)}…`, frame.right];
      }
      // Centred text that touches the edges of its box runs into that of the next one.
      const sidePx = style.textAlign === "center" ? -slackPx : slackPx;
      isClipped ||= box.left < frame.left - sidePx || box.right > frame.right + sidePx;
      isClipped ||= box.top < frame.top - slackPx || box.bottom > frame.bottom + slackPx;
    }
    const where = `.${parent.closest("[class]")?.classList[0]} ${parent.localName}`;
    return [{ text: text.trim(), where, box, isClipped }];
  };
  const pieces: Piece[] = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode as Text;
    const parent = node.parentElement as Element;
    // On a phone, the links to the pages lie above the page.
    const isSkipped = node.data.trim() === "" || parent.closest(".hidden, .skip, .pages, noscript") !== null;
    if (isSkipped || !parent.checkVisibility({ visibilityProperty: true })) continue;
    pieces.push(...rectsOf(node).flatMap((rect) => pieceOf(node, parent, rect)));
  }
  return pieces;
}
