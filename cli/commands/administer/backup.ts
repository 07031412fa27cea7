/** `grate backup`: copies a collector's state to a separate directory, even while the collector is running. */
import { accessSync, constants, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { Option } from "commander";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { type AccessibleDirectory, withOwnedDirectories } from "../../../app/state/owned-directories.js";
import { systemClock } from "../../../core/base/clock.js";
import { runAs } from "../../../core/base/directory-owner.js";
import { UsageError } from "../../../core/base/errors.js";
import { resolveStateDir } from "../../../core/base/state-dir.js";
import { getBackupPath, removeOldest } from "../../../storage/backup/by-time.js";
import { makeBackup } from "../../../storage/backup/make-backup.js";
import { type CommandDefinition, createConfigOption, createStateOption, parseCount } from "../options.js";
import { printNote } from "../terminal.js";

export const command: CommandDefinition = {
  details: "The collector does not need to be stopped.",
  define: (command) =>
    command
      .addOption(createConfigOption().makeOptionMandatory())
      .addOption(createStateOption())
      .requiredOption("--to <path>", "the directory to create")
      .option("--force", "replace an existing backup; a directory with other files is never deleted")
      .addOption(
        new Option(
          "--keep <count>",
          "create a timestamped backup in the --to directory and keep the newest <count> backups",
        )
          .argParser(parseCount)
          .conflicts("force"),
      ),
  examples: [
    "grate backup -c /etc/grate/grate.yaml --to /backup/grate-monday",
    "grate backup -c grate.yaml --state /var/lib/grate --to /backup/grate --force",
    "grate backup -c grate.yaml --to /backup/grate --keep 14",
    "grate restore --from /backup/grate --dry-run     verify the backup",
  ],
  run: runBackup,
};

export interface BackupCommandOptions {
  readonly config: string;
  readonly state?: string;
  readonly to: string;
  readonly force?: true;
  /**
   * Number of backups to keep under `to`, each in a timestamped subdirectory. If absent, the backup is written directly
   * to `to`.
   */
  readonly keep?: number;
}

/** Minimum interval between progress lines on a terminal. */
const PROGRESS_INTERVAL_MS = 1_000;

/**
 * Creates and verifies a backup, then removes the oldest backups if --keep is given.
 * @returns the exit code
 * @throws GrateError
 */
export async function runBackup(options: BackupCommandOptions): Promise<number> {
  const { config, files: loaded, skipped } = loadConfiguration(options.config, { skipsUnusableTriggerFiles: true });
  // An invalid trigger file is still worth keeping, but one that cannot be read must not prevent the backup.
  const unusable = [...new Set(skipped.map(({ file }) => file))].filter((file) => !loaded.includes(file));
  const files = [...loaded, ...unusable.filter(isReadable)];
  for (const file of unusable) if (!files.includes(file)) printNote(`${file} cannot be read, and is left out`);
  const { keep } = options;
  if (keep === 0) throw new UsageError("backup: --keep must be at least 1");
  const to = keep === undefined ? resolve(options.to) : getBackupPath(resolve(options.to), systemClock.nowMs());
  const configuration = files.map((file) => resolve(file)).filter((file) => statSync(file).isFile());
  return withOwnedDirectories([resolveStateDir(options.state, process.env), dirname(to)], async ([state, parent]) => {
    // A backup contains secrets, so root gives it to no other user than the collector's.
    const writer = parent.owner?.uid === state.owner?.uid ? parent.owner : undefined;
    const historyFile = state.resolve(config.storage.sqlite.file);
    await runAs(writer, () => writeBackup({ state, parent, to, historyFile, configuration }, options));
  });
}

interface BackupPaths {
  readonly state: AccessibleDirectory;
  /** The directory that contains `to`. */
  readonly parent: AccessibleDirectory;
  readonly to: string;
  readonly historyFile: string;
  readonly configuration: readonly string[];
}

async function writeBackup(paths: BackupPaths, { force, keep }: BackupCommandOptions): Promise<void> {
  const { state, parent, to, historyFile, configuration } = paths;
  const target = join(parent.path, basename(to));
  const interrupt = new AbortController();
  const stop = () => interrupt.abort();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  const startedMs = systemClock.monotonicMs();
  let progressMs = startedMs;
  try {
    const { bytes, files } = await makeBackup({
      stateDir: state.path,
      asStateOwner: state.asOwner,
      historyFile,
      configuration,
      to: target,
      force: force === true,
      nowMs: systemClock.nowMs(),
      pid: process.pid,
      signal: interrupt.signal,
      progress(done, total) {
        const nowMs = systemClock.monotonicMs();
        if (!process.stderr.isTTY || nowMs - progressMs < PROGRESS_INTERVAL_MS) return;
        progressMs = nowMs;
        printNote(`history: ${Math.floor(done * 100)} % of ${formatSize(total)}`);
      },
    });
    const seconds = ((systemClock.monotonicMs() - startedMs) / 1_000).toFixed(1);
    printNote(`${to}: ${formatSize(bytes)} in ${files} files, created and verified in ${seconds} s`);
    const removed = keep === undefined ? [] : await removeOldest(target, keep);
    if (removed.length > 0) printNote(`removed: ${removed.join(", ")}`);
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}

function isReadable(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

function formatSize(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
