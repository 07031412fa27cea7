const MESSAGES: Readonly<Record<string, string>> = {
  ENOENT: "No such file or directory",
  EACCES: "Permission denied",
  EPERM: "Operation not permitted",
  EEXIST: "File exists",
  ENOTDIR: "Not a directory",
  EISDIR: "Is a directory",
  ENOSPC: "No space left on device",
  EROFS: "Read-only file system",
  ENAMETOOLONG: "File name too long",
  ELOOP: "Too many levels of symbolic links",
  EMFILE: "Too many open files",
  EDQUOT: "Disk quota exceeded",
};

/**
 * Describes a system error using the C library's wording, which scripts depend on. Other errors keep their own message.
 */
export function describeSystemError(error: unknown): string {
  const { code, message } = error as { code?: string; message?: string };
  return MESSAGES[code ?? ""] ?? message ?? String(error);
}
