/** `grate restore`: replaces the contents of a state directory with a backup. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { type AccessibleDirectory, withOwnedDirectories } from "../../../app/state/owned-directories.js";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { systemClock } from "../../../core/base/clock.js";
import { makeStateDir, resolveStateDir } from "../../../core/base/state-dir.js";
import { CONFIGURATION_DIRECTORY, HISTORY_FILE } from "../../../storage/backup/manifest.js";
import { type CheckedBackup, checkBackup, restoreBackup } from "../../../storage/backup/restore-backup.js";
import { type CommandDefinition, createConfigOption, createStateOption } from "../options.js";
import { printNote } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Existing files are renamed, not overwritten. Sessions and tokens are not affected.",
  define: (command) =>
    command
      .addOption(createConfigOption())
      .addOption(createStateOption())
      .requiredOption("--from <path>", "a directory written by grate backup")
      .option("--dry-run", "verify the backup and show what would be done, even while a collector is running"),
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
 * @returns the exit code
 * @throws GrateError
 */
export async function restore(options: RestoreCommandOptions): Promise<number> {
  const { config } = options;
  const file =
    config === undefined
      ? HISTORY_FILE
      : loadConfiguration(config, { skipsUnusableTriggerFiles: true }).config.storage.sqlite.file;
  const stateDir = resolveStateDir(options.state, process.env);
  return withOwnedDirectories([stateDir, resolve(options.from)], async ([state, source]) => {
    const historyFile = state.resolve(file);
    const backup = await source.asOwner(() => checkBackup(source.path));
    for (const line of describeBackup(backup)) printNote(source.show(line));
    await state.asOwner(async () => {
      if (options.dryRun) return printNote(describeDryRun(stateDir, state, historyFile));
      makeStateDir(state.path);
      const nowMs = systemClock.nowMs();
      const lock = lockStateDir(state.path, `grate restore --from ${options.from}`, nowMs);
      try {
        const target = { stateDir: state.path, asBackupOwner: source.asOwner, historyFile, nowMs };
        const { replacedPaths } = await restoreBackup(backup, target);
        printNote(`restored into ${stateDir}`);
        for (const path of replacedPaths) printNote(`the previous data was kept as ${state.show(path)}`);
      } finally {
        lock.release();
      }
    });
  });
}

function describeBackup({ from, manifest: { madeAt, files, schemaVersion } }: CheckedBackup): string[] {
  const configCopy = Object.keys(files).find((name) => name.startsWith(`${CONFIGURATION_DIRECTORY}/`));
  return [
    `${from}: created ${madeAt}, ${Object.keys(files).length} files, schema version ${schemaVersion}, no damage found`,
    ...(configCopy === undefined ? [] : [`the configuration was not restored; a copy is at ${join(from, configCopy)}`]),
  ];
}

function describeDryRun(stateDir: string, { path }: AccessibleDirectory, historyFile: string): string {
  if (!existsSync(path)) return `the backup would be restored into a new directory, ${stateDir}; nothing was changed`;
  const history = existsSync(historyFile)
    ? "the existing history would be renamed and kept"
    : "there is no history yet";
  return `the backup would be restored into ${stateDir}; ${history}; nothing was changed`;
}
