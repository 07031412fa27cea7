/** Detects the end of a response, so that the capacity it holds is always released. */
import type { FastifyReply } from "fastify";

/** Whether the client has disconnected. */
export function isAbandoned({ raw, request }: FastifyReply): boolean {
  return raw.destroyed || request.socket.destroyed;
}

/**
 * Calls the listener once, when the response has been sent or the client has disconnected. The socket is watched too,
 * because a pipelined response emits no event if the connection closes before its turn.
 */
export function whenFinished(reply: FastifyReply, listener: () => void): void {
  if (isAbandoned(reply)) {
    listener();
    return;
  }
  const { socket } = reply.request;
  const finish = () => {
    reply.raw.off("finish", finish).off("close", finish);
    socket.off("close", finish);
    listener();
  };
  reply.raw.on("finish", finish).on("close", finish);
  socket.on("close", finish);
}
