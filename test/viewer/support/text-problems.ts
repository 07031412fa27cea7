/**
 * Finds unreadable text on a page: text that overlaps, is clipped, or is shortened so much that it matches several
 * names.
 */
import type { Page } from "playwright-core";

/** One line of a text node, in window pixels. */
interface TextLine {
  readonly text: string;
  readonly where: string;
  readonly box: Pick<DOMRect, "left" | "right" | "top" | "bottom">;
  readonly isClipped: boolean;
}

/** Tolerance for overlap and clipping, because glyphs do not fill their boxes completely. */
const TOLERANCE_PX = 1.5;

/**
 * Returns one line for each kind of problem and location, with an example.
 * @param names the names of hosts, racks and so on
 */
export async function findTextProblems(page: Page, names: readonly string[] = []): Promise<string[]> {
  const textLines = (await page.evaluate(collectTextLines, TOLERANCE_PX)).sort((a, b) => a.box.top - b.box.top);
  const problems = new Map<string, string>();
  for (const [i, { text, where, box, isClipped }] of textLines.entries()) {
    if (isClipped) problems.set(`clipped: ${where}`, text);
    if (isAmbiguous(text, names)) problems.set(`ambiguous: ${where}`, text);
    for (let k = i + 1; (textLines[k]?.box.top ?? box.bottom) < box.bottom - TOLERANCE_PX; k++) {
      const other = textLines[k] as TextLine;
      const sharedPx = Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
      if (sharedPx > TOLERANCE_PX) problems.set(`overlap: ${where} and ${other.where}`, `${text} / ${other.text}`);
    }
  }
  const overflowPx = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  if (overflowPx > 0) problems.set("overflow: the page", `${overflowPx} px`);
  return [...problems].map(([problem, example]) => `${problem} (${example})`);
}

/** Checks whether a shortened word such as "physics…04…" matches several names. */
function isAmbiguous(text: string, names: readonly string[]): boolean {
  return (text.match(/[\w.-]*…[\w.…-]*/g) ?? []).some((word) => {
    const pattern = new RegExp(`^${word.replaceAll(".", "\\.").replace(/…+/g, ".*")}$`);
    // Only names of the same kind can be confused. A rack and a host may have the same number, but they are shown in
    // different places.
    const kinds = names.filter((name) => pattern.test(name)).map((name) => name.replace(/\d+/g, ""));
    return /\w/.test(word) && new Set(kinds).size < kinds.length;
  });
}

/** Collects every line of text. Runs in the page. */
function collectTextLines(tolerancePx: number): TextLine[] {
  const range = document.createRange();
  const getRects = (node: Text, end = node.length) => {
    range.setStart(node, 0);
    range.setEnd(node, end);
    // A line with an ellipsis has a second box for its visible part.
    return [...range.getClientRects()].filter(({ top }, i, all) => top !== all[i - 1]?.top);
  };
  /** Finds the boxes around an element that clip their contents. */
  const findClippingBoxes = (element: Element | null): { frame: DOMRect; style: CSSStyleDeclaration }[] => {
    if (element === null) return [];
    const style = getComputedStyle(element);
    // Content that overflows a scrollable box is not clipped, because the user can scroll to it.
    if (style.overflowX === "auto") return [];
    const isClipping = style.overflowX !== "visible" && style.display !== "inline";
    return [
      ...(isClipping ? [{ frame: element.getBoundingClientRect(), style }] : []),
      ...findClippingBoxes(element.parentElement),
    ];
  };
  const measureLine = (node: Text, parent: Element, rect: DOMRect): TextLine[] => {
    // The box excludes the space above and below the letters.
    const box = {
      left: rect.left,
      right: rect.right,
      top: rect.top + rect.height / 6,
      bottom: rect.bottom - rect.height / 6,
    };
    let [text, isClipped] = [node.data, false];
    for (const { frame, style } of findClippingBoxes(parent)) {
      if (style.textOverflow === "ellipsis" && box.right > frame.right + tolerancePx) {
        let end = node.length;
        // The ellipsis replaces about two letters.
        while (end > 0 && (getRects(node, end).at(-1)?.right ?? 0) > frame.right - rect.height) end--;
        if (end === 0) return [];
        [text, box.right] = [`${text.slice(0, end)}…`, frame.right];
      }
      // Centred text that touches the edges of its box runs into the text of the next box.
      const sidePx = style.textAlign === "center" ? -tolerancePx : tolerancePx;
      isClipped ||= box.left < frame.left - sidePx || box.right > frame.right + sidePx;
      isClipped ||= box.top < frame.top - tolerancePx || box.bottom > frame.bottom + tolerancePx;
    }
    const where = `.${parent.closest("[class]")?.classList[0]} ${parent.localName}`;
    return [{ text: text.trim(), where, box, isClipped }];
  };
  const textLines: TextLine[] = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode as Text;
    const parent = node.parentElement as Element;
    // On a phone, the navigation links overlay the page.
    const isSkipped = node.data.trim() === "" || parent.closest(".hidden, .skip, .pages, noscript") !== null;
    if (isSkipped || !parent.checkVisibility({ visibilityProperty: true })) continue;
    textLines.push(...getRects(node).flatMap((rect) => measureLine(node, parent, rect)));
  }
  return textLines;
}
