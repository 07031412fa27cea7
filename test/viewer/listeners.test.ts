import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../core/base/log.js";
import { formatAddress } from "../../core/net/address.js";
import { Listeners, listLoopbackHosts } from "../../viewer/listeners.js";

const hasIpv6 = Object.values(networkInterfaces()).some((entries) => entries?.some(({ address }) => address === "::1"));
const LOOPBACK = hasIpv6 ? ["127.0.0.1", "::1"] : ["127.0.0.1"];

function open(host: string, port = 0): Promise<number> {
  const listeners = new Listeners({
    listen: { host, port },
    inheritedFds: [],
    logger: silentLogger,
    onConnection: (socket) => socket.end("viewer"),
  });
  onTestFinished(() => listeners.close());
  return listeners.open();
}

test.each<[hostsFile: string, assigned: string[], further: string[]]>([
  ["", [], []],
  ["127.0.0.1 localhost\n 127.0.1.1\thead\n10.0.0.1 head\n::1 localhost\n", [], ["127.0.1.1"]],
  ["# 127.0.0.9 old\n127.0.0 short\n127.0.0.999 wrong\n", [], []],
  ["", ["127.0.0.1", "127.0.0.7", "10.0.0.1", "fd00::2"], ["127.0.0.7"]],
])("finds the loopback addresses in the hosts file %j and among %j", (hostsFile, assigned, further) => {
  expect(listLoopbackHosts(hostsFile, assigned)).toEqual(["127.0.0.1", "::1", ...further]);
});

test.each(["localhost", "127.0.0.2", "0.0.0.0", ...LOOPBACK, ...(hasIpv6 ? ["::"] : [])])(
  "listening on %s takes the port on every loopback address",
  async (configured) => {
    const port = await open(configured);
    for (const host of LOOPBACK) expect(await text(connect({ host, port })), host).toBe("viewer");
  },
);

test.each(LOOPBACK)("refuses to listen if %s is taken", async (host) => {
  const other = createServer().listen(0, host);
  onTestFinished(() => void other.close());
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  await expect(open("127.0.0.2", port)).rejects.toThrow(`cannot listen on ${formatAddress({ host, port })}`);
});
