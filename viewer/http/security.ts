/**
 * Sets the security headers on all responses and decides which requests to reject. Only routes marked `isChange` modify
 * state, and they accept only requests that cannot be sent cross-site. Prometheus clients use POST for long queries,
 * but those requests are read-only.
 */
import helmet from "@fastify/helmet";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { isAllowedHost, isCrossSiteRequest } from "../../core/net/browser-guard.js";
import { HttpProblem } from "./problem.js";

declare module "fastify" {
  interface FastifyContextConfig {
    /** Whether cross-site requests are allowed. Set this only for pages and images. */
    isForOtherSites?: boolean;
    /** Whether the route signs a user in or out, or forwards a change to the collector. */
    isChange?: boolean;
    /**
     * Whether the route accepts POST requests from command-line tools. Such a request has no effect if a browser sends
     * it.
     */
    isForTerminals?: boolean;
  }
}

/** Values of sec-fetch-dest for links and embedded images; scripts send "empty". */
const DISPLAY_DESTINATIONS = new Set(["document", "iframe", "frame", "image"]);

const SAFE_METHODS = new Set(["GET", "HEAD"]);

/**
 * Installs the security headers and the checks on each request's method, host and origin.
 * @param names lowercase host names by which the viewer may be reached, in addition to IP addresses and localhost
 * @param postPrefix path prefix under which POST is also accepted
 */
export async function installSecurity(
  app: FastifyInstance,
  names: ReadonlySet<string>,
  postPrefix: string,
): Promise<void> {
  app.addHook("onRequest", async (request, reply) => {
    const isQuery = request.method === "POST" && request.url.startsWith(`${postPrefix}/`);
    const { isChange = false, isForTerminals = false } = request.routeOptions.config;
    if (!SAFE_METHODS.has(request.method) && !isQuery && !isChange && !isForTerminals) {
      throw new HttpProblem(405, `${request.method} is not allowed here`, { allow: "GET, HEAD" });
    }
    const host = request.headers.host ?? "";
    if (!isAllowedHost(host, names)) {
      throw new HttpProblem(
        421,
        `the host name ${JSON.stringify(host.slice(0, 100))} is not allowed for this viewer: add it to viewer.names`,
      );
    }
    if (isChange) checkChange(request);
    // A 404 response does not reveal any information.
    if (!isCrossSiteRequest(request.headers["sec-fetch-site"]) || request.is404) return;
    const isDisplayed = DISPLAY_DESTINATIONS.has(String(request.headers["sec-fetch-dest"]));
    if (!isDisplayed || request.routeOptions.config.isForOtherSites !== true) {
      // The error is plain text, because browsers hide the status of a JSON response from the embedding page.
      return reply.code(403).type("text/plain").send("cross-site requests are only allowed for pages and images\n");
    }
  });
  await app.register(helmet, {
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: ["'self'"],
        scriptSrc: ["'self'"],
        styleSrc: ["'self'"],
        imgSrc: ["'self'", "data:"],
        connectSrc: ["'self'"],
        fontSrc: ["'none'"],
        objectSrc: ["'none'"],
        baseUri: ["'none'"],
        formAction: ["'self'"],
        frameAncestors: ["'none'"],
        requireTrustedTypesFor: ["'script'"],
        trustedTypes: ["'none'"],
        // Omit upgrade-insecure-requests, which would prevent the page from loading anything over plain HTTP.
      },
    },
    // HSTS can only be set by the proxy that terminates TLS.
    strictTransportSecurity: false,
    referrerPolicy: { policy: "same-origin" },
    xFrameOptions: { action: "deny" },
  });
}

/**
 * Rejects cross-site changes. A page on another site can submit a form to the viewer, and old browsers even include the
 * cookie, but it cannot set headers or send JSON.
 * @throws HttpProblem
 */
function checkChange(request: FastifyRequest): void {
  const { origin, "x-grate-request": id, "content-type": type = "" } = request.headers;
  if (origin !== undefined && !isSameHost(origin, request.host)) {
    const [from, to] = [origin, request.host].map((text) => JSON.stringify(text.slice(0, 100)));
    throw new HttpProblem(
      403,
      `a page from ${from} cannot change anything at ${to}; a proxy must forward the Host header`,
    );
  }
  if (id === undefined) throw new HttpProblem(403, "the x-grate-request header is required");
  if (!/^application\/json\b/i.test(type)) throw new HttpProblem(415, "content-type must be application/json");
}

/** Checks whether an origin refers to a host, even if only one of the two includes the default port. */
function isSameHost(origin: string, host: string): boolean {
  if (!URL.canParse(origin)) return false;
  const { protocol, host: from } = new URL(origin);
  const to = `${protocol}//${host}`;
  return URL.canParse(to) && new URL(to).host === from;
}
