/** Queries servers inside a namespace for tests outside: each IPC message is a request, and its answer has the same id. */
import { request } from "node:http";
import { connect } from "node:net";

const TIMEOUT_MS = 40_000;

/** Connects and sends the line if there is one. @returns everything that it receives */
function exchange({ host, port, line }) {
  const socket = connect({ host, port });
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error("timed out")));
  if (line !== undefined) socket.write(`${line}\n`);
  return readAll(socket);
}

/** Uses a new connection, because the server may have been restarted. */
function get({ url, token }) {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return new Promise((resolve, reject) => {
    const asked = request(url, { agent: false, headers }, (response) => {
      readAll(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    });
    asked.setTimeout(TIMEOUT_MS, () => asked.destroy(new Error("timed out")));
    asked.on("error", reject);
    asked.end();
  });
}

async function readAll(stream) {
  stream.setEncoding("utf8");
  let text = "";
  for await (const part of stream) text += part;
  return text;
}

process.on("message", ({ id, question }) => {
  const answer = question.url === undefined ? exchange(question) : get(question);
  answer.then(
    (value) => process.send({ id, value }),
    (error) => process.send({ id, error: error.message }),
  );
});
process.on("disconnect", () => process.exit());
