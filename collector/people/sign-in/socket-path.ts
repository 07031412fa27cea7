/** Checks the sockets of saslauthd and munged. Whoever listens there receives credentials and decides who signs in. */
import { lstatSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isOwnOrSystemUid } from "../../../core/net/port-owner.js";

const WRITABLE_BY_ALL = 0o002;
const STICKY = 0o1000;

/**
 * Checks that an ordinary user cannot have created a socket, or any directory or link on the way to it. That is
 * possible wherever everybody can write, unless the entry already belongs to a system account and cannot be replaced.
 * @throws an error that names the unsafe directory
 */
export function requireProtectedPath(path: string): void {
  for (const start of [resolve(path), followLinks(path)]) {
    for (let entry = start; entry !== "/"; entry = dirname(entry)) {
      const parent = lstatSync(followLinks(dirname(entry)), { throwIfNoEntry: false });
      if (parent === undefined || (parent.mode & WRITABLE_BY_ALL) === 0) continue;
      const uid = lstatSync(entry, { throwIfNoEntry: false })?.uid;
      if ((parent.mode & STICKY) !== 0 && uid !== undefined && isOwnOrSystemUid(uid)) continue;
      throw new Error(`any user could listen on ${path}, because everybody can write to ${dirname(entry)}`);
    }
  }
}

function followLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return resolve(path);
  }
}
