/**
 * Images are rendered in a separate process: rendering takes 50 ms and 30 MB that a server cannot spare, and a crash in
 * the native code must not bring down the server.
 */
import { execFile } from "node:child_process";
import { join } from "node:path";

const RENDERER = join(import.meta.dirname, "render/render.mjs");

const PNG_BYTES_MAX = 8 * 2 ** 20;
export const TIMEOUT_MS = 5_000;

/**
 * Converts an SVG drawing to PNG in a child process.
 * @param zoom output pixels per SVG pixel; 2 looks good on high-resolution screens
 * @throws Error if the rendering package is not installed, or rendering times out
 */
export function renderPng(svg: string, zoom = 2): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const options = {
      encoding: "buffer" as const,
      env: {},
      maxBuffer: PNG_BYTES_MAX,
      timeout: TIMEOUT_MS,
      killSignal: "SIGKILL" as const,
    };
    const child = execFile(process.execPath, [RENDERER, String(zoom)], options, (error, png) =>
      error === null ? resolve(png) : reject(error),
    );
    // The renderer may exit before it has read all its input.
    child.stdin?.on("error", () => {});
    child.stdin?.end(svg);
  });
}
