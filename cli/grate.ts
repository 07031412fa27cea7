#!/usr/bin/env node
/** The entry point of the `grate` executable. */
import { catchHangups } from "../app/process/early-hangup.js";
import { EXIT, getErrorCode, getErrorMessage } from "../core/base/errors.js";
import { reportCrashesToJournal } from "../core/base/journal.js";

// These commands reload on SIGHUP. The signal may arrive at any time, so it is caught before anything else is loaded.
if (["start", "collector", "viewer"].includes(process.argv[2] ?? "")) catchHangups(process);
reportCrashesToJournal();

/** The reader may close the pipe early (`grate hosts | head`), which is not an error. */
process.stdout.on("error", (error) => {
  if (getErrorCode(error) === "EPIPE") process.exit(EXIT.ok);
  process.stderr.write(`grate: cannot write the output: ${getErrorMessage(error)}\n`);
  process.exit(EXIT.runtime);
});

const { runCommandLine } = await import("./command-line.js");
const exitCode = await runCommandLine(process.argv.slice(2));
// Exit once piped output has been flushed, without waiting for open sockets, timers or threads.
process.stderr.write("", () => process.stdout.write("", () => process.exit(exitCode)));
