/** Tests real sockets over loopback. */
import { createSocket, type Socket } from "node:dgram";
import { afterEach, describe, expect, it } from "vitest";
import type { Address } from "../../../../core/net/address.js";
import { openSender, UnusableAddressError } from "../../../../sensors/ganglia/listener/socket.js";
import { cleanUp, listen, runCleanups } from "./socket-support.js";

const GROUP = "239.2.11.71";

afterEach(runCleanups);

/** Finds a free UDP port on the loopback interface. */
async function findFreePort(): Promise<number> {
  const socket = createSocket("udp4");
  await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
  const { port } = socket.address();
  await new Promise<void>((resolve) => socket.close(() => resolve()));
  return port;
}

function createSender(type: "udp4" | "udp6" = "udp4"): (text: string, to: Address) => void {
  const socket: Socket = createSocket(type);
  cleanUp.push(() => new Promise<void>((resolve) => socket.close(() => resolve())));
  let bound: Promise<void> | undefined;
  return (text, { host, port }) => {
    bound ??= new Promise((resolve) =>
      socket.bind(0, type === "udp4" ? "127.0.0.1" : "::1", () => {
        if (type === "udp4") socket.setMulticastInterface("127.0.0.1");
        resolve();
      }),
    );
    void bound.then(() => socket.send(text, port, host));
  };
}

describe("a unicast channel", () => {
  it.each([
    ["udp4", "127.0.0.1"],
    ["udp6", "::1"],
  ] as const)("receives on %s", async (type, host) => {
    const { channel, next } = await listen({ host, port: 0 });
    channel.join();
    expect(channel.local.port).toBeGreaterThan(0);
    const seen = next();
    createSender(type)("hello", channel.local);
    expect(await seen).toBe(`${host} hello`);
  });

  it.each([
    ["shared", true],
    ["exclusive", false],
  ])("refuses an address that gmond has bound in %s mode, and suggests a fix", async (_, reuseAddr) => {
    const gmond = createSocket({ type: "udp4", reuseAddr });
    await new Promise<void>((resolve) => gmond.bind(0, "127.0.0.1", resolve));
    cleanUp.push(() => new Promise<void>((resolve) => gmond.close(() => resolve())));
    const { port } = gmond.address();
    const failed = listen({ host: "127.0.0.1", port });
    await expect(failed).rejects.toBeInstanceOf(UnusableAddressError);
    await expect(failed).rejects.toThrow(
      `Cannot listen on 127.0.0.1:${port}: the address is in use by another process, most likely gmond, and packets cannot be shared. ` +
        "Poll it instead (type: ganglia-xml, on its TCP port, 8649 by default), " +
        "or give the gmonds a second udp_send_channel to another port and listen on that",
    );
    // The gmond still receives its packets.
    const seen = new Promise((resolve) => gmond.once("message", (bytes) => resolve(String(bytes))));
    createSender()("for gmond", { host: "127.0.0.1", port });
    expect(await seen).toBe("for gmond");
  });

  it("prevents other sockets from sharing its address", async () => {
    const { channel } = await listen({ host: "127.0.0.1", port: 0 });
    const other = createSocket({ type: "udp4", reuseAddr: true });
    cleanUp.push(() => new Promise<void>((resolve) => other.close(() => resolve())));
    const outcome = new Promise((resolve) => {
      other.once("error", (error: NodeJS.ErrnoException) => resolve(error.code));
      other.bind(channel.local.port, "127.0.0.1", () => resolve("bound"));
    });
    expect(await outcome).toBe("EADDRINUSE");
  });

  it("reports an address that does not exist yet", async () => {
    // This address is in TEST-NET-3 (RFC 5737), which is never assigned.
    const failed = listen({ host: "203.0.113.9", port: 0 });
    await expect(failed).rejects.toThrow("Cannot listen on 203.0.113.9:0: bind EADDRNOTAVAIL");
    await expect(failed).rejects.not.toBeInstanceOf(UnusableAddressError);
  });

  it("reports its buffer size", async () => {
    const { channel } = await listen({ host: "127.0.0.1", port: 0 }, undefined, 65_536);
    expect(channel.receiveBufferBytes).toBe(65_536);
    // No kernel grants a gigabyte.
    const { channel: greedy } = await listen({ host: "127.0.0.1", port: 0 }, undefined, 2 ** 30);
    expect(greedy.receiveBufferBytes).toBeLessThan(2 ** 30);
    expect(greedy.receiveBufferBytes).toBeGreaterThan(0);
  });

  it("does not deliver packets after it is closed", async () => {
    const { channel, received } = await listen({ host: "127.0.0.1", port: 0 });
    const { local } = channel;
    const closed = channel.close();
    createSender()("late", local);
    await closed;
    await channel.close();
    expect(() => channel.join()).not.toThrow();
    expect(received).toEqual([]);
  });
});

describe("a multicast channel", () => {
  it("shares the group with a gmond, and both receive everything", async () => {
    const port = await findFreePort();
    const gmond = createSocket({ type: "udp4", reuseAddr: true });
    await new Promise<void>((resolve) => gmond.bind(port, GROUP, resolve));
    cleanUp.push(() => new Promise<void>((resolve) => gmond.close(() => resolve())));
    gmond.addMembership(GROUP, "127.0.0.1");
    const { channel, next } = await listen({ host: GROUP, port }, "lo");
    channel.join();
    const seen = next();
    const seenByGmond = new Promise((resolve) => gmond.once("message", (bytes) => resolve(String(bytes))));
    createSender()("hello", { host: GROUP, port });
    expect(await seen).toBe("127.0.0.1 hello");
    expect(await seenByGmond).toBe("hello");
  });

  it("does not receive unicast packets sent to this machine", async () => {
    const { channel, received, next } = await listen({ host: GROUP, port: 0 }, "127.0.0.1");
    channel.join();
    const { port } = channel.local;
    const send = createSender();
    const seen = next();
    send("for another socket", { host: "127.0.0.1", port });
    send("for the group", { host: GROUP, port });
    await seen;
    expect(received).toEqual(["127.0.0.1 for the group"]);
  });

  it("leaves the unicast port available to other programs", async () => {
    const { channel } = await listen({ host: GROUP, port: 0 }, "lo");
    channel.join();
    const other = await listen({ host: "127.0.0.1", port: channel.local.port });
    expect(other.channel.local.port).toBe(channel.local.port);
  });

  it("resumes receiving after rejoining", async () => {
    const { channel, next } = await listen({ host: GROUP, port: 0 }, "lo");
    channel.join();
    channel.join();
    const seen = next();
    createSender()("again", channel.local);
    expect(await seen).toBe("127.0.0.1 again");
  });

  it.each([
    [GROUP, "no-such0", "Cannot join 239.2.11.71 on no-such0: there is no such interface with an IPv4 address"],
    [GROUP, "203.0.113.9", "Cannot join 239.2.11.71 on 203.0.113.9: there is no such interface with an IPv4 address"],
  ])("reports that it cannot join %s on %s", async (host, onInterface, message) => {
    const { channel } = await listen({ host, port: 0 }, onInterface);
    expect(() => channel.join()).toThrow(message);
    // The interface may appear later, so the channel remains usable.
    expect(() => channel.join()).toThrow(message);
  });
});

describe("several channels", () => {
  it("run concurrently, each receiving only its own packets", async () => {
    const other = "239.2.11.72";
    const channels = [
      await listen({ host: GROUP, port: 0 }, "lo"),
      await listen({ host: other, port: 0 }, "127.0.0.1"),
      await listen({ host: "127.0.0.1", port: 0 }),
      await listen({ host: "::1", port: 0 }),
    ];
    for (const { channel } of channels) channel.join();
    const seen = Promise.all(channels.map(({ next }) => next()));
    const send = createSender();
    const send6 = createSender("udp6");
    for (const { channel } of channels)
      (channel.local.host === "::1" ? send6 : send)(channel.local.host, channel.local);
    expect(await seen).toEqual([`127.0.0.1 ${GROUP}`, `127.0.0.1 ${other}`, "127.0.0.1 127.0.0.1", "::1 ::1"]);
    expect(channels.map(({ received }) => received.length)).toEqual([1, 1, 1, 1]);
  });
});

describe("a channel's request socket", () => {
  it("sends to the group through the chosen interface without using the listening socket", async () => {
    const { channel, next } = await listen({ host: GROUP, port: 0 }, "lo");
    channel.join();
    const errors: string[] = [];
    const options = { listen: channel.local, interface: "lo", receiveBufferBytes: 65_536 };
    const requester = openSender(options, (error) => errors.push(String(error)));
    cleanUp.push(() => requester.close());
    const seen = next();
    // Binding the socket takes one or two event-loop turns.
    const timer = setInterval(() => requester.send(Buffer.from("question")), 5);
    cleanUp.push(() => clearInterval(timer));
    expect(await seen).toBe("127.0.0.1 question");
    expect(errors).toEqual([]);
    await requester.close();
    requester.send(Buffer.from("late"));
    expect(errors).toEqual([]);
  });

  it("reports a send failure", async () => {
    const errors: string[] = [];
    const listenAt = { host: GROUP, port: 8649 };
    const requester = openSender({ listen: listenAt, interface: "no-such0", receiveBufferBytes: 65_536 }, (error) =>
      errors.push(String(error)),
    );
    cleanUp.push(() => requester.close());
    while (errors.length === 0) {
      requester.send(Buffer.from("question"));
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(errors[0]).toContain("there is no such interface with an IPv4 address");
  });
});
