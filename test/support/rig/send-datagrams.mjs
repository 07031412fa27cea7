/**
 * Sends datagrams to a multicast group. Usage: send-datagrams.mjs GROUP PORT FILE. The file is a JSON array of {
 * address, port, texts }.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";

const [group, groupPort, file] = process.argv.slice(2);
for (const { address, port, texts } of JSON.parse(readFileSync(file, "utf8"))) {
  const socket = createSocket("udp4").bind(port, address);
  await once(socket, "listening");
  for (const text of texts) await new Promise((resolve) => socket.send(text, Number(groupPort), group, resolve));
  socket.close();
}
