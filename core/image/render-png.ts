/**
 * Pictures are drawn by a separate process: drawing takes 50 ms and 30 MB that a server cannot spare, and a crash of the native
 * code must not end the server.
 */
import { execFile } from "node:child_process";
import { join } from "node:path";

const RENDERER = join(import.meta.dirname, "render/render.mjs");

const PNG_BYTES_MAX = 8 * 2 ** 20;
export const TIMEOUT_MS = 5_000;

/**
 * @param zoom pixels per px of the drawing; 2 looks good on high-resolution screens
 * @throws Error if the drawing package is not installed, or takes too long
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
    // The renderer may end before it has read everything.
    child.stdin?.on("error", () => {});
    child.stdin?.end(svg);
  });
}
