/** The built pages: one HTML file for all of them, and its hashed assets. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import fastifyStatic from "@fastify/static";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { sendText } from "../json.js";

/** Paths that the browser code knows; all others get the same page with status 404. */
export const PAGES = [
  "/",
  "/host/:cluster/:host",
  "/jobs",
  "/alerts",
  "/compare",
  "/explore",
  "/view",
  "/status",
  "/runbooks",
  "/runbooks/:trigger",
  "/run",
  "/people",
  "/sign-in",
  "/job/:id",
  "/job/:cluster/:id",
];

export type SendPage = (request: FastifyRequest, reply: FastifyReply) => Promise<FastifyReply>;

/**
 * @param publicDir what `vite build` wrote: index.html and assets/
 * @returns a function that answers any request with the page
 */
export async function pageRoutes(app: FastifyInstance, publicDir: string): Promise<SendPage> {
  await app.register(fastifyStatic, {
    root: join(publicDir, "assets"),
    prefix: "/assets/",
    index: false,
    dotfiles: "deny",
    preCompressed: true,
    // The name changes with the content.
    immutable: true,
    maxAge: "365d",
  });
  const sendPage: SendPage = async (request, reply) => {
    // Read each time, because an update may replace it, with other assets, while the viewer runs.
    const html = await readFile(join(publicDir, "index.html"), "utf8");
    return sendText(request, reply, "text/html", placed(html, request.url));
  };
  for (const path of PAGES) app.get(path, { config: { isForOtherSites: true } }, sendPage);
  return sendPage;
}

/**
 * A proxy may serve the viewer below a path that is unknown here, so the page finds its assets by a path relative to its own
 * address.
 */
export function placed(html: string, url: string): string {
  const path = url.split("?", 1)[0] ?? "/";
  const back = "../".repeat(Math.max(0, path.split("/").length - 2)) || "./";
  return html.replaceAll('="./', `="${back}`);
}
