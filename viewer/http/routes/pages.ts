/** Serves the built front end: a single HTML file for all pages, plus its hashed assets. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import fastifyStatic from "@fastify/static";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { isCrossSiteRequest } from "../../../core/net/browser-guard.js";
import { sendText } from "../json.js";

/** Paths that the front end recognises. All other paths get the same HTML with status 404. */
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
 * Registers the routes for the pages and their assets.
 * @param publicDir the output of `vite build`: index.html and assets/
 * @returns a handler that responds to any request with the page
 */
export async function registerPageRoutes(app: FastifyInstance, publicDir: string): Promise<SendPage> {
  await app.register(fastifyStatic, {
    root: join(publicDir, "assets"),
    prefix: "/assets/",
    index: false,
    dotfiles: "deny",
    preCompressed: true,
    // Asset file names contain a content hash, so their contents never change.
    immutable: true,
    maxAge: "365d",
  });
  const sendPage: SendPage = async (request, reply) => {
    // Read the file on every request, because an upgrade may replace it and its assets while the viewer is running.
    const html = await readFile(join(publicDir, "index.html"), "utf8");
    const page = rebaseAssetPaths(html, request.url);
    // A page cannot find out for itself who opened it. It must not use a sign-in link from another site unasked.
    const isLinked = isCrossSiteRequest(request.headers["sec-fetch-site"]);
    return sendText(request, reply, "text/html", isLinked ? page.replace("<html", "<html data-linked") : page);
  };
  for (const path of PAGES) app.get(path, { config: { isForOtherSites: true } }, sendPage);
  return sendPage;
}

/**
 * Makes a page's asset paths relative to its URL, because a proxy may serve the viewer under an unknown path prefix.
 */
export function rebaseAssetPaths(html: string, url: string): string {
  const path = url.split("?", 1)[0] ?? "/";
  const pathToRoot = "../".repeat(Math.max(0, path.split("/").length - 2)) || "./";
  return html.replaceAll('="./', `="${pathToRoot}`);
}
