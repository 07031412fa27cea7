import { type ClientRequest, get, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import Fastify, { type FastifyInstance } from "fastify";
import { afterEach, expect, test } from "vitest";
import { type HttpProblem, sendProblem } from "../../../viewer/http/problem.js";
import { limitUnreadResponses } from "../../../viewer/http/unread.js";

/** The response size. It exceeds what the kernel buffers for a client that is not reading. */
const RESPONSE_BYTES = 16 * 2 ** 20;

let app: FastifyInstance;
afterEach(() => app.close());

test("limits one client's unread responses, leaving room for other clients", async () => {
  app = Fastify({ forceCloseConnections: true, trustProxy: true });
  app.setErrorHandler((error, _request, reply) => sendProblem(reply, error as HttpProblem));
  limitUnreadResponses(app, ({ request }) => request.url === "/counted", 3.2 * RESPONSE_BYTES);
  app.get("/*", async () => "x".repeat(RESPONSE_BYTES));
  app.get("/small", async () => "a few words");
  await app.listen({ host: "127.0.0.1", port: 0 });
  const { port } = app.server.address() as AddressInfo;

  const send = (path: string, client: string) =>
    new Promise<{ request: ClientRequest; status: number | undefined }>((resolve, reject) => {
      const request = get({ host: "127.0.0.1", port, path, agent: false, headers: { "x-forwarded-for": client } });
      request.once("response", (response: IncomingMessage) => resolve({ request, status: response.statusCode }));
      request.once("error", reject);
    });
  const getStatus = async (path: string, client: string) => {
    const { request, status } = await send(path, client);
    request.on("error", () => {}).destroy();
    return status;
  };

  const first = await send("/", "10.0.0.1");
  const second = await send("/", "10.0.0.1");
  expect([first.status, second.status]).toEqual([200, 200]);
  expect(await getStatus("/", "10.0.0.1")).toBe(503);
  expect(await getStatus("/small", "10.0.0.1")).toBe(200);
  expect(await getStatus("/counted", "10.0.0.1")).toBe(200);
  expect(await getStatus("/", "10.0.0.2")).toBe(200);
  first.request.on("error", () => {}).destroy();
  await expect.poll(() => getStatus("/", "10.0.0.1")).toBe(200);
  second.request.on("error", () => {}).destroy();
});
