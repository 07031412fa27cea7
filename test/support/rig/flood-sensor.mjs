/**
 * Floods the local node sensor with requests from three senders: its collector, another port and another address. Stops
 * once each sender has sent 10,000 requests and the sensor has both responded and taken a new measurement, then prints
 * the result as JSON.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";

const collector = createSocket("udp4").bind(8649, "127.0.0.1");
const otherSenders = [createSocket("udp4").bind(8650, "127.0.0.1"), createSocket("udp4").bind(8649, "127.0.0.2")];
const [, { port }] = await once(collector, "message");
const counts = { answers: 0, rounds: 0, toStrangers: 0 };
collector.on("message", (bytes) => {
  if (bytes.includes("grate1 top")) counts.answers++;
  if (bytes.includes("heartbeat")) counts.rounds++;
});
for (const socket of otherSenders) socket.on("message", () => counts.toStrangers++);

const startMs = performance.now();
for (let sent = 0; sent < 10_000 || counts.answers === 0 || counts.rounds === 0; sent += 100) {
  for (const socket of [...otherSenders, collector]) {
    for (let i = 0; i < 100; i++) socket.send("grate1 top 10", port, "127.0.0.1");
  }
  await setTimeout(5);
}
process.stdout.write(JSON.stringify({ ...counts, elapsedS: (performance.now() - startMs) / 1_000 }));
process.exit();
