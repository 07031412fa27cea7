/** Tests multicast over IPv6, which needs a network interface with an IPv6 address. */
import { createSocket } from "node:dgram";
import { networkInterfaces } from "node:os";
import { afterEach, describe, expect, it } from "vitest";
import { cleanUp, listen, runCleanups } from "./socket-support.js";

afterEach(runCleanups);

/** Finds an IPv6 interface that supports multicast. The loopback interface has no multicast route. */
function findIpv6Interface(): { readonly name: string; readonly address: string } | undefined {
  for (const [name, addresses] of Object.entries(networkInterfaces())) {
    const found = addresses?.find((entry) => entry.family === "IPv6" && !entry.internal);
    if (found !== undefined) return { name, address: found.address };
  }
  return undefined;
}

const onIpv6 = findIpv6Interface();

describe(`a multicast channel on IPv6${onIpv6 === undefined ? " (skipped: this machine has no IPv6)" : ""}`, () => {
  /** A link-local group that only this test uses. With a hop limit of 0, packets do not leave the machine. */
  const group = `ff12::6772:${process.pid.toString(16)}`;
  const send = (text: string, port: number, name: string) => {
    const socket = createSocket({ type: "udp6", ipv6Only: true });
    cleanUp.push(() => new Promise<void>((resolve) => socket.close(() => resolve())));
    socket.bind(0, () => {
      socket.setMulticastInterface(`::%${name}`);
      socket.setMulticastTTL(0);
      socket.send(text, port, `${group}%${name}`);
    });
  };

  it.skipIf(onIpv6 === undefined).each(["name", "address"] as const)(
    "receives multicast packets on an interface specified by its %s",
    async (how) => {
      const { name } = onIpv6 as { name: string };
      const { channel, next } = await listen({ host: group, port: 0 }, onIpv6?.[how]);
      channel.join();
      const seen = next();
      send("hello", channel.local.port, name);
      expect(await seen).toMatch(/^[0-9a-f:]+(%[\w-]+)? hello$/);
    },
  );

  it.skipIf(onIpv6 === undefined)("resumes receiving after rejoining a group shared with another socket", async () => {
    const { name } = onIpv6 as { name: string };
    const one = await listen({ host: group, port: 0 }, name);
    const two = await listen({ host: group, port: one.channel.local.port }, name);
    one.channel.join();
    one.channel.join();
    two.channel.join();
    const seen = Promise.all([one.next(), two.next()]);
    send("again", one.channel.local.port, name);
    expect((await seen).map((text) => text.split(" ")[1])).toEqual(["again", "again"]);
  });

  it.skipIf(onIpv6 === undefined)("reports a nonexistent interface", async () => {
    const { channel } = await listen({ host: group, port: 0 }, onIpv6?.name);
    expect(() => channel.join()).not.toThrow();
    // A link-local group that is bound without an interface is not valid on any interface.
    await expect(listen({ host: group, port: 0 }, "no-such0")).rejects.toThrow("Cannot listen on");
  });
});
