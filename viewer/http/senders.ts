/** Tracks whose capacity a request uses. */
import type { FastifyRequest } from "fastify";
import type { Sender } from "../../core/base/sender.js";
import { type Caller, toSenderRole } from "../../core/model/people/people.js";
import { assignConnection, toAnonymousSender } from "../../core/net/client-limit.js";

const senders = new WeakMap<FastifyRequest, Sender>();

/** Records who sent a request, so that the request and its connection use the capacity of that person's role. */
export function setSender(request: FastifyRequest, { name, role }: Pick<Caller, "name" | "role">): void {
  if (role === "anonymous") return;
  const sender = { role: toSenderRole(role), key: name };
  senders.set(request, sender);
  assignConnection(request.socket, sender);
}

/** Returns the sender of a request, who is anonymous until the collector has identified them. */
export function getSender(request: FastifyRequest): Sender {
  return senders.get(request) ?? toAnonymousSender(request.ip);
}
