/**
 * Sends packets from many simulated hosts, each with its own address, to a loopback UDP port. Commands on stdin set the
 * rate: "metadata 5000" sends the metadata of all metrics once, and "values 20000 10" sends values for ten seconds.
 * Prints "done COUNT" after each command. Runs inside a namespace.
 */
import { createSocket } from "node:dgram";
import { createInterface } from "node:readline";

const [portText, hostsText] = process.argv.slice(2);
const PORT = Number(portText);
const HOSTS = Number(hostsText);
/** The interval between bursts. Packets are sent in bursts, as in a real cluster. */
const BURST_MS = 5;

/** The 22 metrics that a gmond sends, with their packet id, format and type. */
const METRICS = [
  ..."cpu_user cpu_system cpu_idle cpu_nice cpu_wio cpu_steal"
    .split(" ")
    .map((name) => [name, 134, "%.1f", "float", "%"]),
  ..."load_one load_five load_fifteen".split(" ").map((name) => [name, 134, "%.2f", "float", " "]),
  ..."mem_free mem_cached mem_buffers swap_free".split(" ").map((name) => [name, 134, "%.0f", "float", "KB"]),
  ..."bytes_in bytes_out pkts_in pkts_out".split(" ").map((name) => [name, 134, "%.2f", "float", "bytes/sec"]),
  ..."proc_run proc_total".split(" ").map((name) => [name, 132, "%u", "uint32", " "]),
  ["part_max_used", 134, "%.1f", "float", "%"],
  ["disk_free", 135, "%.3f", "double", "GB"],
  ["gpu0_temp", 133, "%s", "uint32", "C"],
];

const encodeUint32 = (value) => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};
const encodeString = (value) =>
  Buffer.concat([encodeUint32(value.length), Buffer.from(value), Buffer.alloc((4 - (value.length % 4)) % 4)]);
const encodeHeader = (id, host, name) =>
  Buffer.concat([encodeUint32(id), encodeString(host), encodeString(name), encodeUint32(0)]);

const hosts = [];
for (let i = 0; i < HOSTS; i++) {
  const socket = createSocket("udp4");
  await new Promise((resolve) => socket.bind(0, `127.1.${i >> 8}.${i & 255}`, resolve));
  await new Promise((resolve) => socket.connect(PORT, "127.0.0.1", resolve));
  const name = `node${String(i).padStart(4, "0")}.cluster.example`;
  hosts.push({
    socket,
    metadata: METRICS.map(([metric, , , type, units]) =>
      Buffer.concat([
        encodeHeader(128, name, metric),
        ...[type, metric, units].map(encodeString),
        ...[3, 90, 0, 2].map(encodeUint32),
        ...["TITLE", metric, "GROUP", "bench"].map(encodeString),
      ]),
    ),
    values: METRICS.map(([metric, id, format]) =>
      Buffer.concat([
        encodeHeader(id, name, metric),
        encodeString(format),
        id === 133 ? encodeString("0040") : Buffer.alloc(id === 135 ? 8 : 4),
      ]),
    ),
  });
}

let round = 0;
/** Updates the packet's value in place. */
function updateValue(packet, metric) {
  const value = (round * 7 + metric * 13) % 1000;
  const id = METRICS[metric][1];
  if (id === 134) packet.writeFloatBE(value / 10, packet.length - 4);
  else if (id === 135) packet.writeDoubleBE(value / 10, packet.length - 8);
  else if (id === 133) packet.write(String(value).padStart(4, "0"), packet.length - 4);
  else packet.writeUInt32BE(value, packet.length - 4);
}

/**
 * Collection groups, which determine the packet order: a gmond sends a whole group at once, and hosts and groups follow
 * in random order. Each group is a half-open range of metrics.
 */
const GROUPS = [
  [0, 6],
  [6, 9],
  [9, 13],
  [13, 17],
  [17, 19],
  [19, 22],
];
const cursor = { host: 0, metric: 0, last: 0 };
/** State of the mulberry32 generator, which produces the same order on every run. */
let state = 1;
function randomBelow(limit) {
  state = (state + 0x6d2b79f5) >>> 0;
  let mixed = Math.imul(state ^ (state >>> 15), state | 1);
  mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
  return ((mixed ^ (mixed >>> 14)) >>> 0) % limit;
}

function sendValue() {
  if (cursor.metric === cursor.last) {
    cursor.host = randomBelow(HOSTS);
    [cursor.metric, cursor.last] = GROUPS[randomBelow(GROUPS.length)];
    round++;
  }
  const { socket, values } = hosts[cursor.host];
  const packet = values[cursor.metric];
  updateValue(packet, cursor.metric);
  cursor.metric++;
  socket.send(packet);
}

let metadataSent = 0;
function sendMetadata() {
  const { socket, metadata } = hosts[Math.floor(metadataSent / METRICS.length) % HOSTS];
  socket.send(metadata[metadataSent++ % METRICS.length]);
}

function send(kind, rate, count) {
  const startMs = performance.now();
  const sendNext = kind === "values" ? sendValue : sendMetadata;
  let sent = 0;
  return new Promise((resolve) => {
    const timer = setInterval(() => {
      const due = Math.min(count, Math.floor(((performance.now() - startMs) / 1_000) * rate));
      while (sent < due) {
        sendNext();
        sent++;
      }
      if (sent < count) return;
      clearInterval(timer);
      resolve(sent);
    }, BURST_MS);
  });
}

process.stdout.write("ready\n");
for await (const line of createInterface({ input: process.stdin })) {
  const [kind, rate, seconds] = line.split(" ");
  const count = kind === "metadata" ? HOSTS * METRICS.length : Number(rate) * Number(seconds);
  process.stdout.write(`done ${await send(kind, Number(rate), count)}\n`);
}
process.exit(0);
