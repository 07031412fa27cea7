/** Log segments in memory, with simulated disk errors, kills and power failures. */
import type { LogFile, LogFiles } from "../../core/record-log/record-log.js";

export type LogOperation = "open" | "write" | "sync" | "flush" | "truncate" | "remove" | "read";

interface StoredFile {
  bytes: Uint8Array;
  syncedBytes: number;
}

export class MemoryLogFiles implements LogFiles {
  readonly files = new Map<string, StoredFile>();
  /** Free space; a longer write stores what fits, then fails with ENOSPC. */
  freeBytes = Number.POSITIVE_INFINITY;
  /** Called before each operation, with the bytes of a write; may throw an error of the disk. */
  before: (operation: LogOperation, name: string, bytes?: Uint8Array) => void = () => {};
  /** Limit of bytes per write, to simulate short writes. */
  writeBytesMax = Number.POSITIVE_INFINITY;
  openHandles = 0;
  /** Functions that end pending flushes. If undefined, files opened from now on have no flush. */
  flushes: (() => void)[] | undefined;

  list(): string[] {
    return [...this.files.keys()];
  }

  read(name: string): Uint8Array {
    this.before("read", name);
    const file = this.files.get(name);
    if (file === undefined) throw diskError("ENOENT");
    return file.bytes.slice();
  }

  open(name: string): LogFile {
    this.before("open", name);
    let file = this.files.get(name);
    if (file === undefined) {
      file = { bytes: new Uint8Array(0), syncedBytes: 0 };
      this.files.set(name, file);
    }
    this.openHandles++;
    return this.#handle(name, file);
  }

  remove(name: string): void {
    this.before("remove", name);
    this.files.delete(name);
  }

  /** The content of a file, empty if it does not exist. */
  bytesOf(name: string): Uint8Array {
    return (this.files.get(name)?.bytes ?? new Uint8Array(0)).slice();
  }

  put(name: string, bytes: Uint8Array): void {
    this.files.set(name, { bytes: bytes.slice(), syncedBytes: bytes.length });
  }

  /** What the next process finds after a kill -9: everything that was written. */
  afterKill(): MemoryLogFiles {
    return this.#copy((file) => file.bytes);
  }

  /** What the next process finds after a power failure in the worst case: only what was synced. */
  afterPowerCut(): MemoryLogFiles {
    return this.#copy((file) => file.bytes.slice(0, file.syncedBytes));
  }

  #copy(bytesOf: (file: StoredFile) => Uint8Array): MemoryLogFiles {
    const copy = new MemoryLogFiles();
    for (const [name, file] of this.files) copy.put(name, bytesOf(file));
    return copy;
  }

  #handle(name: string, file: StoredFile): LogFile {
    let fault: unknown;
    const flush = (done: () => void) => {
      const { length } = file.bytes;
      this.flushes?.push(() => {
        try {
          this.before("flush", name);
          file.syncedBytes = Math.max(file.syncedBytes, Math.min(length, file.bytes.length));
        } catch (error) {
          fault = error;
        }
        done();
      });
    };
    return {
      ...(this.flushes === undefined ? {} : { flush }),
      write: (bytes) => {
        this.before("write", name, bytes);
        const taken = Math.min(bytes.length, this.writeBytesMax, this.freeBytes);
        if (taken === 0) throw diskError("ENOSPC");
        file.bytes = appended(file.bytes, bytes.subarray(0, taken));
        this.freeBytes -= taken;
        return taken;
      },
      sync: () => {
        const failure = fault;
        fault = undefined;
        if (failure !== undefined) throw failure;
        this.before("sync", name);
        file.syncedBytes = file.bytes.length;
      },
      truncate: (lengthBytes) => {
        this.before("truncate", name);
        this.freeBytes += file.bytes.length - lengthBytes;
        file.bytes = file.bytes.slice(0, lengthBytes);
        file.syncedBytes = Math.min(file.syncedBytes, lengthBytes);
      },
      close: () => {
        this.openHandles--;
      },
    };
  }
}

/** Leaves spare room, so that a long log is not copied at each write. */
function appended(bytes: Uint8Array, more: Uint8Array): Uint8Array {
  const length = bytes.length + more.length;
  const hasRoom = bytes.byteOffset + length <= bytes.buffer.byteLength;
  const longer = hasRoom
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, length)
    : new Uint8Array(2 * length).subarray(0, length);
  if (!hasRoom) longer.set(bytes);
  longer.set(more, bytes.length);
  return longer;
}

/** An error as node:fs throws it. */
export function diskError(code: string): Error {
  return Object.assign(new Error(`${code}: the test's disk says so`), { code });
}
