/** `grate adopt`: generates a configuration from this machine's Ganglia installation. */
import { constants, copyFileSync, existsSync, lstatSync, renameSync, rmSync, writeFileSync } from "node:fs";
import pLimit from "p-limit";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../../core/base/errors.js";
import { formatCompactTimestamp } from "../../../storage/sqlite/damaged-file.js";
import { generateConfiguration } from "../../adopt/configuration-text.js";
import { findGanglia } from "../../adopt/find-ganglia.js";
import { formatSetup } from "../../adopt/format-setup.js";
import { pollHosts } from "../../adopt/poll-hosts.js";
import { formatLocation } from "../../adopt/setting.js";
import { printable } from "../../terminal/printable.js";
import type { CommandDefinition } from "../options.js";
import { printLines, printNote } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Polls each data source once to list its hosts. Does not modify the Ganglia installation.",
  define: (command) =>
    command
      .option("--gmetad <file>", "path to gmetad.conf, if it is not in a standard location")
      .option("--rrds <dir>", "directory of gmetad's RRD files, if it is not in gmetad.conf")
      .option("-o, --output <file>", "the file to write", "grate.yaml")
      .option("--force", "replace an existing file, and keep it as FILE.replaced-TIME"),
  examples: [
    "grate adopt && grate start -c grate.yaml",
    "grate adopt --gmetad /opt/ganglia/gmetad.conf -o /etc/grate/grate.yaml",
    "grate adopt --rrds /mnt/rrds --force",
  ],
  run: adopt,
};

/** Maximum number of concurrent polls. Each holds a whole document in memory. */
const POLLS_MAX = 4;

export interface AdoptOptions {
  /** Path of gmetad.conf, if it is not in a standard location. */
  readonly gmetad?: string;
  /** The RRD directory, if it is not specified in gmetad.conf. */
  readonly rrds?: string;
  readonly output: string;
  readonly force?: true;
}

/**
 * Detects Ganglia, writes a matching configuration, and prints what was found and what was skipped.
 * @throws GrateError if Ganglia is not found or the output file already exists
 */
export async function adopt({ gmetad, rrds, output, force }: AdoptOptions): Promise<void> {
  if (force === undefined && existsSync(output)) {
    throw new GrateError(`adopt: ${output} already exists; choose another file with -o, or replace it with --force`);
  }
  const setup = await findGanglia({ gmetad, rrds });
  const hosts = await pLimit(POLLS_MAX).map(setup.dataSources, pollHosts);
  if (existsSync(output)) printNote(`the previous file was kept as ${keepCopy(output)}`);
  writeAtomically(output, generateConfiguration(setup, output, hosts));
  for (const { why, ...location } of setup.skipped) {
    printNote(`${printable(`${formatLocation(location)}: skipped: ${why}`)}`);
  }
  for (const [i, { label }] of setup.dataSources.entries()) {
    if (hosts[i]?.size === 0)
      printNote(printable(`${label} did not report any hosts: list them under "expected" in ${output}`));
  }
  printLines([...formatSetup(setup), "", `Wrote ${output}. Check it, then run:`, `  grate start -c ${output}`]);
}

/** Copies a file that is about to be replaced, because it may have been written by hand. Returns the copy's path. */
function keepCopy(file: string): string {
  if (!lstatSync(file).isFile()) throw new GrateError(`adopt: cannot replace ${file}: it is not a regular file`);
  const copy = `${file}.replaced-${formatCompactTimestamp(systemClock.nowMs())}`;
  try {
    copyFileSync(file, copy, constants.COPYFILE_EXCL);
  } catch (error) {
    throw new GrateError(`adopt: cannot keep a copy of ${file}: ${getErrorMessage(error)}`);
  }
  return copy;
}

/** Writes a file via a temporary file, so that it is never left incomplete. */
function writeAtomically(file: string, text: string): void {
  const temporaryPath = `${file}.${process.pid}.new`;
  try {
    writeFileSync(temporaryPath, text, { flag: "wx" });
    renameSync(temporaryPath, file);
  } catch (error) {
    rmSync(temporaryPath, { force: true });
    throw new GrateError(`adopt: cannot write ${file}: ${getErrorMessage(error)}`);
  }
}
