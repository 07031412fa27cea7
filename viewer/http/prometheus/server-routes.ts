import type { FastifyInstance, FastifyRequest } from "fastify";
import type { RouteContext } from "../context.js";

/** Registers the non-API routes that Prometheus clients use: health checks and page redirects. */
export function registerServerRoutes(server: FastifyInstance, { current }: Pick<RouteContext, "current">): void {
  server.get("/-/healthy", async () => "the viewer is healthy\n");
  server.get("/-/ready", async (_request, reply) => {
    if (current.link.connected) return "the viewer is ready\n";
    return reply.code(503).send("the collector cannot be reached\n");
  });
  for (const path of ["/", "/graph", "/query"]) {
    server.get(path, async (request, reply) => reply.redirect(buildExploreUrl(request)));
  }
}

/**
 * Builds the URL of the Explore page for the request's queries. The URL is relative, because a proxy may serve the
 * viewer under a path prefix.
 */
function buildExploreUrl({ url }: FastifyRequest): string {
  const [path = "", query] = url.split("?");
  const parameters = new URLSearchParams();
  for (const [name, text] of new URLSearchParams(query))
    if (/^g\d+\.expr$/.test(name)) parameters.append("query", text);
  return `${"../".repeat(path.split("/").length - 2)}explore${parameters.size === 0 ? "" : `?${parameters}`}`;
}
