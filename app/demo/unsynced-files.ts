/** Log files that are never synced to disk: the demo's state need not survive a power failure. */
import type { LogFiles } from "../../core/record-log/record-log.js";
import { nodeLogFiles } from "../../core/record-log/record-log-files.js";

export function unsyncedLogFiles(directory: string): LogFiles {
  const files = nodeLogFiles(directory);
  return {
    ...files,
    open(name) {
      const file = files.open(name);
      return {
        write: (bytes) => file.write(bytes),
        sync: () => {},
        truncate: (lengthBytes) => file.truncate(lengthBytes),
        close: () => file.close(),
      };
    },
  };
}
