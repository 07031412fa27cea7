/**
 * A baseline for measuring our listener's overhead. It only counts datagrams, so it shows the minimum cost of receiving
 * them in Node.js.
 */
import { createSocket } from "node:dgram";

let packets = 0;
const socket = createSocket("udp4");
socket.on("message", () => {
  packets++;
});
socket.bind(Number(process.argv[2]), "127.0.0.1", () => {
  socket.setRecvBufferSize(4 * 2 ** 20);
  process.stdout.write("ready\n");
});
process.stdin.on("data", () => process.stdout.write(`packets ${packets}\n`));
