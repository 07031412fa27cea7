import { useMemo } from "preact/hooks";

/** Returns a function that measures the pixel width of 12 px bold text, so that text is shown only where it fits. */
export function useTextWidth(): (text: string) => number {
  return useMemo(() => {
    const context = document.createElement("canvas").getContext("2d");
    if (context === null) return (text) => text.length * 7;
    context.font = `650 12px ${getComputedStyle(document.body).fontFamily}`;
    return (text) => context.measureText(text).width;
  }, []);
}
