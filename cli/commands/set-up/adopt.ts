/** `grate adopt`: writes a configuration for the Ganglia that this machine runs. */
import { existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { GrateError, messageOf } from "../../../core/base/errors.js";
import { configurationText } from "../../adopt/configuration-text.js";
import { findGanglia } from "../../adopt/find-ganglia.js";
import { foundLines } from "../../adopt/found-lines.js";
import { placeOf } from "../../adopt/setting.js";
import { printable } from "../../terminal/printable.js";
import type { CommandDefinition } from "../options.js";
import { printLines } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Ganglia itself is not changed.",
  define: (command) =>
    command
      .option("--gmetad <file>", "gmetad.conf, if it is not in a usual place")
      .option("--rrds <dir>", "directory of gmetad's RRD files, if it is not in gmetad.conf")
      .option("-o, --output <file>", "the file to write", "grate.yaml")
      .option("--force", "replace an existing file"),
  examples: [
    "grate adopt && grate start -c grate.yaml",
    "grate adopt --gmetad /opt/ganglia/gmetad.conf -o /etc/grate/grate.yaml",
    "grate adopt --rrds /mnt/rrds --force",
  ],
  run: adopt,
};

export interface AdoptOptions {
  /** gmetad.conf, if it is not in a usual place. */
  readonly gmetad?: string;
  /** Directory of RRD files, if it is not in gmetad.conf. */
  readonly rrds?: string;
  readonly output: string;
  readonly force?: true;
}

/** @throws GrateError if no Ganglia is found, or the output file already exists */
export async function adopt({ gmetad, rrds, output, force }: AdoptOptions): Promise<void> {
  if (force === undefined && existsSync(output)) {
    throw new GrateError(`adopt: ${output} already exists; choose another file with -o, or replace it with --force`);
  }
  const found = await findGanglia({ gmetad, rrds });
  write(output, configurationText(found, output));
  for (const { why, ...place } of found.passedOver) {
    process.stderr.write(`${printable(`${placeOf(place)}: skipped: ${why}`)}\n`);
  }
  printLines([...foundLines(found), "", `${output} is written. Check it, then run:`, `  grate start -c ${output}`]);
}

/** Writes the file atomically. */
function write(file: string, text: string): void {
  const draft = `${file}.${process.pid}.new`;
  try {
    writeFileSync(draft, text, { flag: "wx" });
    renameSync(draft, file);
  } catch (error) {
    rmSync(draft, { force: true });
    throw new GrateError(`adopt: cannot write ${file}: ${messageOf(error)}`);
  }
}
