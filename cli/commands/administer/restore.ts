/** `grate restore`: replaces the contents of a state directory with a backup. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { systemClock } from "../../../core/base/clock.js";
import { makeStateDir, stateDirPath } from "../../../core/base/state-dir.js";
import { CONFIGURATION, HISTORY } from "../../../storage/backup/manifest.js";
import { checkBackup, restoreBackup } from "../../../storage/backup/restore-backup.js";
import { type CommandDefinition, configOption, stateOption } from "../options.js";
import { note } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Existing files are kept under another name.",
  define: (command) =>
    command
      .addOption(configOption())
      .addOption(stateOption())
      .requiredOption("--from <path>", "a directory written by grate backup")
      .option("--dry-run", "verify the backup and show what would be done"),
  examples: [
    "grate restore --from /backup/grate --state /var/lib/grate",
    "grate restore --from /backup/grate --dry-run",
    "grate restore -c grate.yaml --from /backup/grate     if the history has another name",
  ],
  run: restore,
};

export interface RestoreCommandOptions {
  readonly config?: string;
  readonly state?: string;
  readonly from: string;
  readonly dryRun?: true;
}

/** @throws GrateError */
export async function restore(options: RestoreCommandOptions): Promise<void> {
  const { config } = options;
  const file = config === undefined ? HISTORY : loadConfiguration(config).config.storage.sqlite.file;
  const stateDir = stateDirPath(options.state, process.env);
  const historyFile = resolve(stateDir, file);
  const backup = await checkBackup(resolve(options.from));
  const { madeAt, files, schemaVersion } = backup.manifest;
  note(
    `${backup.from}: made ${madeAt}, ${Object.keys(files).length} files, schema version ${schemaVersion}, no damage found`,
  );
  const written = Object.keys(files).find((name) => name.startsWith(`${CONFIGURATION}/`));
  if (written !== undefined) note(`the configuration is not restored, its copy is ${join(backup.from, written)}`);
  if (options.dryRun && !existsSync(stateDir)) {
    note(`it would be restored into ${stateDir}, which would be created; nothing was changed`);
    return;
  }
  makeStateDir(stateDir);
  const nowMs = systemClock.nowMs();
  const lock = lockStateDir(stateDir, `grate restore --from ${options.from}`, nowMs);
  try {
    if (options.dryRun) {
      const replaced = existsSync(historyFile)
        ? "the existing history would be kept under another name"
        : "there is no history yet";
      note(`it would be restored into ${stateDir}; ${replaced}; nothing was changed`);
      return;
    }
    const { aside } = await restoreBackup(backup, { stateDir, historyFile, nowMs });
    note(`restored into ${stateDir}`);
    for (const path of aside) note(`the previous data was kept as ${path}`);
  } finally {
    lock.release();
  }
}
