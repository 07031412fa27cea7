/** `grate restore`: replaces the contents of a state directory with a backup. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { systemClock } from "../../../core/base/clock.js";
import { makeStateDir, resolveStateDir } from "../../../core/base/state-dir.js";
import { CONFIGURATION_DIRECTORY, HISTORY_FILE } from "../../../storage/backup/manifest.js";
import { checkBackup, restoreBackup } from "../../../storage/backup/restore-backup.js";
import { type CommandDefinition, createConfigOption, createStateOption } from "../options.js";
import { printNote } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Existing files are renamed, not overwritten.",
  define: (command) =>
    command
      .addOption(createConfigOption())
      .addOption(createStateOption())
      .requiredOption("--from <path>", "a directory written by grate backup")
      .option("--dry-run", "verify the backup and show what would be done"),
  examples: [
    "grate restore --from /backup/grate --state /var/lib/grate",
    "grate restore --from /backup/grate --dry-run",
    "grate restore -c grate.yaml --from /backup/grate     if the history file has a custom name",
  ],
  run: restore,
};

export interface RestoreCommandOptions {
  readonly config?: string;
  readonly state?: string;
  readonly from: string;
  readonly dryRun?: true;
}

/**
 * Verifies a backup and, unless this is a dry run, restores it while holding the state directory lock.
 * @throws GrateError
 */
export async function restore(options: RestoreCommandOptions): Promise<void> {
  const { config } = options;
  const file =
    config === undefined
      ? HISTORY_FILE
      : loadConfiguration(config, { skipsUnusableTriggerFiles: true }).config.storage.sqlite.file;
  const stateDir = resolveStateDir(options.state, process.env);
  const historyFile = resolve(stateDir, file);
  const backup = await checkBackup(resolve(options.from));
  const { madeAt, files, schemaVersion } = backup.manifest;
  printNote(
    `${backup.from}: created ${madeAt}, ${Object.keys(files).length} files, schema version ${schemaVersion}, no damage found`,
  );
  const configCopy = Object.keys(files).find((name) => name.startsWith(`${CONFIGURATION_DIRECTORY}/`));
  if (configCopy !== undefined)
    printNote(`the configuration was not restored; a copy is at ${join(backup.from, configCopy)}`);
  if (options.dryRun && !existsSync(stateDir)) {
    printNote(`the backup would be restored into a new directory, ${stateDir}; nothing was changed`);
    return;
  }
  makeStateDir(stateDir);
  const nowMs = systemClock.nowMs();
  const lock = lockStateDir(stateDir, `grate restore --from ${options.from}`, nowMs);
  try {
    if (options.dryRun) {
      const historyNote = existsSync(historyFile)
        ? "the existing history would be renamed and kept"
        : "there is no history yet";
      printNote(`the backup would be restored into ${stateDir}; ${historyNote}; nothing was changed`);
      return;
    }
    const { replacedPaths } = await restoreBackup(backup, { stateDir, historyFile, nowMs });
    printNote(`restored into ${stateDir}`);
    for (const path of replacedPaths) printNote(`the previous data was kept as ${path}`);
  } finally {
    lock.release();
  }
}
