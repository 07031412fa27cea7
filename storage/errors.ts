/** Errors of stores, with codes for callers. */
import { codeOf, GrateError } from "../core/base/errors.js";

export type StorageErrorCode =
  /** The archive was closed before the call. */
  | "storage-closed"
  /** Too many requests are waiting; nothing was done. */
  | "storage-busy"
  /** A batch breaks the rules of SeriesBatch; nothing of the append was written. */
  | "storage-bad-batch"
  /** The answer would be larger than the limit. */
  | "storage-too-much"
  /** The file, or a part of it, is damaged. */
  | "storage-corrupt"
  /** The file belongs to another program. */
  | "storage-unrecognized"
  /** The file was written by another version of Grate. */
  | "storage-newer"
  /** No space left; nothing was written. */
  | "storage-full"
  /** Another program has locked the file. */
  | "storage-locked"
  /** The file cannot be opened, read or written. */
  | "storage-io"
  /** The directory is on a file system that the store cannot use. */
  | "storage-network-file-system"
  /** The worker thread died. It is unknown whether a running append was written; repeating it is safe. */
  | "storage-crashed"
  /** The remote store did not answer, or returned an error. */
  | "storage-remote"
  /** Anything else; most likely a bug. */
  | "storage-error";

/** @param error a system error @returns the code for a disk error */
export function diskCode(error: unknown): "storage-full" | "storage-io" {
  return ["ENOSPC", "EDQUOT"].includes(codeOf(error)) ? "storage-full" : "storage-io";
}

/** Expected failures of stores: the message names the action, the file and what to do. */
export class StorageError extends GrateError {
  override readonly name = "StorageError";
  readonly code: StorageErrorCode;

  constructor(code: StorageErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
