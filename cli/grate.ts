#!/usr/bin/env node
/** The entry point of the `grate` executable. */
import { EXIT, getErrorCode, getErrorMessage } from "../core/base/errors.js";
import { runCommandLine } from "./command-line.js";

/** The reader may close the pipe early (`grate hosts | head`), which is not an error. */
process.stdout.on("error", (error) => {
  if (getErrorCode(error) === "EPIPE") process.exit(EXIT.ok);
  process.stderr.write(`grate: cannot write the output: ${getErrorMessage(error)}\n`);
  process.exit(EXIT.runtime);
});

const exitCode = await runCommandLine(process.argv.slice(2));
// Exit once piped output has been flushed, without waiting for open sockets, timers or threads.
process.stderr.write("", () => process.stdout.write("", () => process.exit(exitCode)));
