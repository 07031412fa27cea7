import { connect, type Socket } from "node:net";
import { type Clock, withDeadline } from "../../../../core/base/clock.js";
import { getErrorMessage } from "../../../../core/base/errors.js";
import { StorageError } from "../../../errors.js";
import type { DaemonAddress } from "./daemon-address.js";

/**
 * How long to wait for a response. The daemon stores a batch of updates in memory within milliseconds, but a flush
 * waits for the disk.
 */
export const RESPONSE_TIMEOUT_MS = 5_000;

/**
 * Maximum response size. Lines are at most 4 kB long, so even a batch with an error on every line stays below this
 * limit.
 */
export const RESPONSE_BYTES_MAX = 4 * 2 ** 20;

const PENDING_REQUESTS_MAX = 1_024;

export interface DaemonResponse {
  readonly status: number;
  readonly text: string;
  readonly lines: readonly string[];
}

interface PendingRequest {
  resolve(response: DaemonResponse): void;
  reject(error: StorageError): void;
}

/**
 * A connection to rrdcached, which responds to each line in order. The first line of a response begins with a number,
 * which is negative for an error and otherwise the number of lines that follow. The connection is opened by the first
 * request, and reopened if it breaks.
 */
export class DaemonClient {
  readonly #address: DaemonAddress;
  readonly #clock: Clock;
  #socket: Socket | undefined;
  #received = "";
  #pending: PendingRequest[] = [];

  constructor(address: DaemonAddress, clock: Clock) {
    this.#address = address;
    this.#clock = clock;
  }

  /**
   * Sends one or more commands and waits for their responses.
   * @param text one or more lines, each ending in a newline
   * @param responseCount number of expected responses
   * @throws StorageError storage-io if there is no response in time; the connection is then closed
   */
  async request(text: string, responseCount = 1): Promise<DaemonResponse[]> {
    if (this.#pending.length + responseCount > PENDING_REQUESTS_MAX) {
      throw new StorageError("storage-busy", `${PENDING_REQUESTS_MAX} requests to rrdcached are already waiting`);
    }
    const socket = this.#socket ?? this.#open();
    const responses = Array.from(
      { length: responseCount },
      () => new Promise<DaemonResponse>((resolve, reject) => this.#pending.push({ resolve, reject })),
    );
    socket.write(text);
    const createTimeoutError = () =>
      new StorageError(
        "storage-io",
        `rrdcached ${this.#formatAddress()}: no response within ${RESPONSE_TIMEOUT_MS} ms`,
      );
    try {
      return await withDeadline(this.#clock, Promise.all(responses), RESPONSE_TIMEOUT_MS, createTimeoutError);
    } catch (error) {
      if (this.#socket === socket) this.#fail(error as StorageError);
      await Promise.allSettled(responses);
      throw error;
    }
  }

  close(): void {
    this.#fail(new StorageError("storage-closed", `the connection to rrdcached ${this.#formatAddress()} is closed`));
  }

  #open(): Socket {
    const socket = connect(this.#address).setEncoding("utf8");
    this.#socket = socket;
    this.#received = "";
    const onFailure = (reason: string) => {
      if (this.#socket === socket)
        this.#fail(new StorageError("storage-io", `rrdcached ${this.#formatAddress()}: ${reason}`));
    };
    socket.on("error", (error) => onFailure(getErrorMessage(error)));
    socket.on("close", () => onFailure("connection closed by peer"));
    socket.on("data", (text: string) => {
      if (this.#socket !== socket) return;
      this.#received += text;
      if (this.#received.length > RESPONSE_BYTES_MAX) onFailure("response is too long");
      else if (!this.#settle()) onFailure("response does not begin with a number");
    });
    return socket;
  }

  /** Resolves the pending requests whose responses are complete. Returns false if a response is invalid. */
  #settle(): boolean {
    while (this.#received.includes("\n")) {
      const end = this.#received.indexOf("\n");
      const [, status, text] = /^(-?\d{1,7}) ?(.*)$/.exec(this.#received.slice(0, end)) ?? [];
      if (status === undefined || text === undefined || this.#pending.length === 0) return false;
      const lines: string[] = [];
      let offset = end + 1;
      while (lines.length < Number(status)) {
        const next = this.#received.indexOf("\n", offset);
        if (next < 0) return true;
        lines.push(this.#received.slice(offset, next));
        offset = next + 1;
      }
      this.#received = this.#received.slice(offset);
      this.#pending.shift()?.resolve({ status: Number(status), text, lines });
    }
    return true;
  }

  #fail(error: StorageError): void {
    this.#socket?.destroy();
    this.#socket = undefined;
    const pending = this.#pending;
    this.#pending = [];
    for (const { reject } of pending) reject(error);
  }

  #formatAddress(): string {
    const address = this.#address;
    return "path" in address ? address.path : `${address.host}:${address.port}`;
  }
}
