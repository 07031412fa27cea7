/** Storage errors, with codes that callers can check. */
import { GrateError, getErrorCode } from "../core/base/errors.js";

export type StorageErrorCode =
  /** The archive was closed before the call. */
  | "storage-closed"
  /** The request was rejected because too many requests are pending. */
  | "storage-busy"
  /** A batch violates the rules of SeriesBatch; none of the batches were written. */
  | "storage-bad-batch"
  /** The response would exceed the limit. */
  | "storage-too-much"
  /** The file, or a part of it, is damaged. */
  | "storage-corrupt"
  /** The file is not a Grate file. */
  | "storage-unrecognized"
  /** The file was written by another version of Grate. */
  | "storage-newer"
  /** The disk is full, and nothing was written. */
  | "storage-full"
  /** Another program has locked the file. */
  | "storage-locked"
  /** The file cannot be opened, read or written. */
  | "storage-io"
  /** The directory is on a file system that the store cannot use. */
  | "storage-network-file-system"
  /** The worker thread died. An append in progress may or may not have been written; it is safe to retry. */
  | "storage-crashed"
  /** The remote store did not respond, or returned an error. */
  | "storage-remote"
  /** Any other error; most likely a bug. */
  | "storage-error";

/** Maps a system error to a storage error code: "storage-full" for a full disk, and "storage-io" otherwise. */
export function toDiskErrorCode(error: unknown): "storage-full" | "storage-io" {
  return ["ENOSPC", "EDQUOT"].includes(getErrorCode(error)) ? "storage-full" : "storage-io";
}

/** An expected storage failure. The message names the action and the file, and suggests a remedy. */
export class StorageError extends GrateError {
  override readonly name = "StorageError";
  readonly code: StorageErrorCode;

  constructor(code: StorageErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
