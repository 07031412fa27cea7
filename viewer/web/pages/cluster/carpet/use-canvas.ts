import { effect, type ReadonlySignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { plotArea } from "../../../time/columns.jsx";
import { isLive, view } from "../../../time/time.js";
import type { Colours } from "./colours.js";
import type { Band, Layout } from "./layout.js";
import { mapPixelsToSteps, paintBand } from "./paint.js";
import type { Carpet, LiveCodes } from "./use-carpet.js";

/**
 * Time budget for painting in one task; remaining work continues in the next task. The first paint is slow because the
 * code has not been JIT-compiled yet.
 */
const TIME_SLICE_MS = 25;
/**
 * Maximum number of canvas pixels. Each pixel takes eight bytes of memory, so a carpet with hundreds of racks is
 * painted at a lower resolution.
 */
const PIXELS_MAX = 16_000_000;

type CanvasInput = Pick<Carpet, "codes" | "history"> & {
  readonly layout: Pick<Layout, "bands" | "hostsPerLine" | "heightPx">;
  readonly live: ReadonlySignal<Pick<LiveCodes, "codes">>;
};

/**
 * Keeps the carpet's canvas up to date and returns its ref. Simultaneous changes are batched into one paint, and new
 * live values repaint only their own columns. Painting happens right after the current task, because waiting for an
 * animation frame would delay the first image by two frames.
 */
export function useCanvas({ codes, history, layout, live }: CanvasInput, colours: Colours) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    if (codes === undefined || history === undefined) return;
    const { bands, hostsPerLine } = layout;
    const width = history.count + 1;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let image: ImageData | undefined;
    /** The view that was last painted in full. */
    let paintedView: unknown;

    const draw = () => {
      const element = canvas.current;
      const context = element?.getContext("2d");
      const size = { widthPx: plotArea.peek().widthPx, heightPx: layout.heightPx };
      const nativeDensity = devicePixelRatio * (element?.currentCSSZoom ?? 1);
      const density = Math.min(2, nativeDensity, Math.sqrt(PIXELS_MAX / (size.widthPx * size.heightPx)));
      const [widthPx, heightPx] = [size.widthPx, size.heightPx].map((px) => Math.round(px * density));
      if (!element || !context || !widthPx || !heightPx) return;
      for (const [host, code] of live.peek().codes.entries()) codes[host * width + history.count] = code;
      const columns = mapPixelsToSteps(history, view.peek(), widthPx, isLive.peek());
      const isSameSize = image?.width === widthPx && image.height === heightPx;
      const left = isSameSize && paintedView === view.peek() ? columns.indexOf(history.count) : 0;
      if (left < 0) return;
      paintedView = undefined;
      if (!isSameSize || image === undefined) {
        image = new ImageData(widthPx, heightPx);
        // Set the size only if it has changed. Setting it clears the canvas, and the old image should stay visible
        // until it is repainted.
        if (element.width !== widthPx) element.width = widthPx;
        if (element.height !== heightPx) element.height = heightPx;
      }
      const target = image;
      const pixels = new Uint32Array(target.data.buffer);
      const options = { codes, width, columns, hostsPerLine, palette: colours, density };
      const drawFrom = (first: number) => {
        const untilMs = performance.now() + TIME_SLICE_MS;
        let next = first;
        while (next < bands.length && performance.now() < untilMs) {
          paintBand(pixels, bands[next++] as Band, options, left);
        }
        const top = Math.round((bands[first]?.topPx ?? 0) * density);
        const bottom = next < bands.length ? Math.round((bands[next]?.topPx ?? 0) * density) : heightPx;
        context.putImageData(target, 0, 0, left, top, widthPx - left, bottom - top);
        if (next < bands.length) {
          timer = setTimeout(() => drawFrom(next));
          return;
        }
        paintedView = view.peek();
        element.dataset["painted"] = "";
      };
      drawFrom(0);
    };

    const stop = effect(() => {
      void [view.value, plotArea.value, live.value, isLive.value];
      clearTimeout(timer);
      timer = setTimeout(draw);
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [codes, history, layout, live, colours]);
  return canvas;
}
