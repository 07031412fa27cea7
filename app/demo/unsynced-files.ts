import type { LogFiles } from "../../core/record-log/record-log.js";
import { createNodeLogFiles } from "../../core/record-log/record-log-files.js";

/** Opens log files that are never synced to disk, because the demo's state need not survive a power failure. */
export function openUnsyncedLogFiles(directory: string): LogFiles {
  const files = createNodeLogFiles(directory);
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
