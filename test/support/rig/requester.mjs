/**
 * Queries servers inside a namespace on behalf of tests outside it. Each IPC message is a request, and its response has
 * the same id.
 */
import { request } from "node:http";
import { connect } from "node:net";

const TIMEOUT_MS = 40_000;

/** Connects, sends `line` if given, and returns all data received. */
function exchange({ host, port, line }) {
  const socket = connect({ host, port });
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error("timed out")));
  if (line !== undefined) socket.write(`${line}\n`);
  return readAll(socket);
}

/** Sends a GET request on a new connection, because the server may have been restarted. */
function get({ url, token, socketPath }) {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { agent: false, headers, socketPath }, (response) => {
      readAll(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    });
    outgoing.setTimeout(TIMEOUT_MS, () => outgoing.destroy(new Error("timed out")));
    outgoing.on("error", reject);
    outgoing.end();
  });
}

async function readAll(stream) {
  stream.setEncoding("utf8");
  let text = "";
  for await (const chunk of stream) text += chunk;
  return text;
}

process.on("message", ({ id, request: spec }) => {
  const result = spec.url === undefined ? exchange(spec) : get(spec);
  result.then(
    (value) => process.send({ id, value }),
    (error) => process.send({ id, error: error.message }),
  );
});
process.on("disconnect", () => process.exit());
