import type { Address } from "../../../../core/net/address.js";
import { type Channel, openChannel } from "../../../../sensors/ganglia/listener/socket.js";

export const cleanUp: (() => Promise<unknown> | unknown)[] = [];

/** Runs and removes the registered cleanup functions, most recent first. */
export async function runCleanups(): Promise<void> {
  for (const cleanup of cleanUp.splice(0).reverse()) await cleanup();
}

export interface TestChannel {
  readonly channel: Channel;
  readonly received: string[];
  /** Resolves with the next datagram. */
  next(): Promise<string>;
}

/** Opens a channel that records each datagram as "sender text", and registers it for cleanup. */
export async function listen(
  address: Address,
  onInterface?: string,
  receiveBufferBytes = 65_536,
): Promise<TestChannel> {
  const received: string[] = [];
  let wake: (text: string) => void = () => {};
  const channel = await openChannel(
    { listen: address, interface: onInterface, receiveBufferBytes },
    {
      onDatagram: (bytes, from) => {
        const text = `${from} ${Buffer.from(bytes)}`;
        received.push(text);
        wake(text);
      },
      onError: (error) => wake(String(error)),
    },
  );
  cleanUp.push(() => channel.close());
  return {
    channel,
    received,
    next: () =>
      new Promise((resolve) => {
        wake = resolve;
      }),
  };
}
