/** `grate backup`: copies a collector's state to a separate directory, even while it is running. */
import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { Option } from "commander";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { stateDirPath } from "../../../core/base/state-dir.js";
import { placeOf, removeOldest } from "../../../storage/backup/by-time.js";
import { makeBackup } from "../../../storage/backup/make-backup.js";
import { asCount, type CommandDefinition, configOption, stateOption } from "../options.js";
import { note } from "../terminal.js";

export const command: CommandDefinition = {
  details: "The collector may keep running.",
  define: (command) =>
    command
      .addOption(configOption().makeOptionMandatory())
      .addOption(stateOption())
      .requiredOption("--to <path>", "the directory to create")
      .option("--force", "replace an existing backup")
      .addOption(
        new Option("--keep <count>", "create a backup named by time in that directory, and keep the newest <count>")
          .argParser(asCount)
          .conflicts("force"),
      ),
  examples: [
    "grate backup -c /etc/grate/grate.yaml --to /backup/grate-monday",
    "grate backup -c grate.yaml --state /var/lib/grate --to /backup/grate --force",
    "grate backup -c grate.yaml --to /backup/grate --keep 14",
    "grate restore --from /backup/grate --dry-run     verify the backup",
  ],
  run: backup,
};

export interface BackupCommandOptions {
  readonly config: string;
  readonly state?: string;
  readonly to: string;
  readonly force?: true;
  /** Number of backups to keep in `to`, each in a directory named by its time; if absent, `to` becomes the backup. */
  readonly keep?: number;
}

/** A progress line on a terminal is printed no more often than this. */
const PROGRESS_EVERY_MS = 1_000;

/** @throws GrateError */
export async function backup(options: BackupCommandOptions): Promise<void> {
  const { config, files: configuration } = loadConfiguration(options.config);
  const stateDir = stateDirPath(options.state, process.env);
  const { keep } = options;
  if (keep === 0) throw new UsageError("backup: --keep 0 would keep none, expected 1 or more");
  const to = keep === undefined ? resolve(options.to) : placeOf(resolve(options.to), systemClock.nowMs());
  const interrupt = new AbortController();
  const stop = () => interrupt.abort();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  const startedMs = systemClock.monotonicMs();
  let progressMs = startedMs;
  try {
    const { bytes, files } = await makeBackup({
      stateDir,
      historyFile: resolve(stateDir, config.storage.sqlite.file),
      configuration: configuration.map((file) => resolve(file)).filter((file) => statSync(file).isFile()),
      to,
      force: options.force === true,
      nowMs: systemClock.nowMs(),
      pid: process.pid,
      signal: interrupt.signal,
      progress(done, total) {
        const nowMs = systemClock.monotonicMs();
        if (!process.stderr.isTTY || nowMs - progressMs < PROGRESS_EVERY_MS) return;
        progressMs = nowMs;
        note(`history: ${Math.floor(done * 100)} % of ${sizeText(total)}`);
      },
    });
    const seconds = ((systemClock.monotonicMs() - startedMs) / 1_000).toFixed(1);
    note(`${to}: ${sizeText(bytes)} in ${files} files, created and verified in ${seconds} s`);
    const removed = keep === undefined ? [] : await removeOldest(dirname(to), keep);
    if (removed.length > 0) note(`removed: ${removed.join(", ")}`);
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}

function sizeText(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
