import type { LogFile, LogFiles } from "../../core/record-log/record-log.js";

export type LogOperation = "open" | "write" | "sync" | "flush" | "truncate" | "remove" | "read";

interface StoredFile {
  bytes: Uint8Array;
  syncedBytes: number;
}

/** In-memory log segments with simulated disk errors, kills and power failures. */
export class MemoryLogFiles implements LogFiles {
  readonly files = new Map<string, StoredFile>();
  /** Remaining free space in bytes. A larger write stores as much as fits and then fails with ENOSPC. */
  freeBytes = Number.POSITIVE_INFINITY;
  /** Called before each operation, with the data if it is a write. May throw a disk error. */
  before: (operation: LogOperation, name: string, bytes?: Uint8Array) => void = () => {};
  /** Maximum number of bytes per write, to simulate short writes. */
  writeBytesMax = Number.POSITIVE_INFINITY;
  openHandles = 0;
  /** Callbacks that complete pending flushes. If undefined, subsequently opened files have no flush method. */
  flushes: (() => void)[] | undefined;

  list(): string[] {
    return [...this.files.keys()];
  }

  read(name: string): Uint8Array {
    this.before("read", name);
    const file = this.files.get(name);
    if (file === undefined) throw createDiskError("ENOENT");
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
    return this.#createHandle(name, file);
  }

  remove(name: string): void {
    this.before("remove", name);
    this.files.delete(name);
  }

  /** Returns a file's content, which is empty if the file does not exist. */
  getBytes(name: string): Uint8Array {
    return (this.files.get(name)?.bytes ?? new Uint8Array(0)).slice();
  }

  put(name: string, bytes: Uint8Array): void {
    this.files.set(name, { bytes: bytes.slice(), syncedBytes: bytes.length });
  }

  /** Returns the files as the next process would see them after kill -9, including everything that was written. */
  afterKill(): MemoryLogFiles {
    return this.#copy((file) => file.bytes);
  }

  /**
   * Returns the files as the next process would see them after a worst-case power failure, with only the synced data.
   */
  afterPowerCut(): MemoryLogFiles {
    return this.#copy((file) => file.bytes.slice(0, file.syncedBytes));
  }

  #copy(getBytes: (file: StoredFile) => Uint8Array): MemoryLogFiles {
    const copy = new MemoryLogFiles();
    for (const [name, file] of this.files) copy.put(name, getBytes(file));
    return copy;
  }

  #createHandle(name: string, file: StoredFile): LogFile {
    let pendingError: unknown;
    const flush = (done: () => void) => {
      const { length } = file.bytes;
      this.flushes?.push(() => {
        try {
          this.before("flush", name);
          file.syncedBytes = Math.max(file.syncedBytes, Math.min(length, file.bytes.length));
        } catch (error) {
          pendingError = error;
        }
        done();
      });
    };
    return {
      ...(this.flushes === undefined ? {} : { flush }),
      write: (bytes) => {
        this.before("write", name, bytes);
        const writtenBytes = Math.min(bytes.length, this.writeBytesMax, this.freeBytes);
        if (writtenBytes === 0) throw createDiskError("ENOSPC");
        file.bytes = appendBytes(file.bytes, bytes.subarray(0, writtenBytes));
        this.freeBytes -= writtenBytes;
        return writtenBytes;
      },
      sync: () => {
        const failure = pendingError;
        pendingError = undefined;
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

/** Appends bytes and reserves spare capacity, so that a long log is not copied on every write. */
function appendBytes(bytes: Uint8Array, extra: Uint8Array): Uint8Array {
  const length = bytes.length + extra.length;
  const hasRoom = bytes.byteOffset + length <= bytes.buffer.byteLength;
  const longer = hasRoom
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, length)
    : new Uint8Array(2 * length).subarray(0, length);
  if (!hasRoom) longer.set(bytes);
  longer.set(extra, bytes.length);
  return longer;
}

/** Creates an error like those that node:fs throws. */
export function createDiskError(code: string): Error {
  return Object.assign(new Error(`${code}: the test's disk says so`), { code });
}
