/** One run of grate-check.service. This part runs as root, so it parses no configuration and contacts no receiver. */
import { constants, readFileSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { uptime } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { type Clock, withDeadline } from "../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { addPriority, writeError } from "../../core/base/journal.js";
import { createProcessRunner, DEFAULT_PATH } from "../../core/process/process-runner.js";
import { replaceFile } from "../state/state-file.js";
import { type RunCommand, runAsCollector } from "./as-collector.js";
import { summarizeLog } from "./log-summary.js";
import {
  EMPTY_HISTORY,
  historySchema,
  type Outage,
  outageSchema,
  recordCheck,
  SERVICES,
  type ServiceName,
} from "./outages.js";
import { parsePaths, RECEIVERS_FILE_NAME } from "./unit-settings.js";
import { parseProperties, toUnitStatus, type UnitProperties } from "./unit-status.js";

const RUNTIME_DIRECTORY = "/run/grate-check";
/** The history is kept in memory, which works while the disk is full. Its copy on disk survives a reboot. */
const HISTORY_PATH = `${RUNTIME_DIRECTORY}/history.json`;
const HISTORY_COPY_PATH = "/var/lib/grate-check.json";

export const COMMAND_TIMEOUT_MS = 10_000;
/** Time for all deliveries of one check. The sender is killed if it takes twice as long. */
export const DELIVERY_TIMEOUT_MS = 45_000;
export const OUTPUT_BYTES_MAX = 4 * 2 ** 20;

const historiesSchema = z.record(z.enum(SERVICES), historySchema);
type Histories = z.output<typeof historiesSchema>;

/** The standard input of the sender, which prints the updated outages as JSON. */
export const senderInputSchema = z.object({ file: z.string(), saved: z.string(), outages: z.array(outageSchema) });

/**
 * Checks the services, and has the receivers notified of any outage.
 * @param sender the command line of the program that sends the notifications
 * @throws GrateError if systemd does not respond, or if the sender fails
 */
export async function checkServices(sender: readonly string[], clock: Clock): Promise<void> {
  const run = createCommandRunner(clock);
  const show = async (service: ServiceName) => parseProperties(await run(["systemctl", "show", `grate-${service}`]));
  const units = { collector: await show("collector"), viewer: await show("viewer") };
  const histories = readHistories();
  for (const service of SERVICES) {
    const status = toUnitStatus(units[service], uptime() * 1_000);
    histories[service] = recordCheck(service, histories[service], status, clock.nowMs());
  }
  try {
    const outages = listOutages(histories);
    if (outages.every(({ isPaused }) => isPaused)) return;
    for (const outage of outages) await addLog(outage, run);
    const remaining = await send(outages, sender, units.collector, run, clock);
    for (const service of SERVICES) histories[service].outages = remaining.filter((each) => each.service === service);
  } finally {
    save(HISTORY_PATH, histories);
    // The disk is left alone while all is well.
    if (listOutages(histories).length === 0) rmSync(HISTORY_COPY_PATH, { force: true });
    else {
      // systemd's counters start again at boot, so the previous check must not survive it.
      const copies = SERVICES.map((service) => [service, { ...histories[service], previous: undefined }]);
      save(HISTORY_COPY_PATH, Object.fromEntries(copies));
    }
  }
}

const listOutages = (histories: Histories) => SERVICES.flatMap((service) => histories[service].outages);

/** Creates a function that runs a system command and resolves with its output. */
export function createCommandRunner(clock: Clock): RunCommand {
  const defaults = { env: { PATH: DEFAULT_PATH }, timeoutMs: COMMAND_TIMEOUT_MS, dataBytesMax: OUTPUT_BYTES_MAX };
  return async (argv, options) => {
    const { exitCode, error, stdout, stderr } = await createProcessRunner(clock)({ argv, ...defaults, ...options })
      .result;
    if (exitCode !== 0) throw new GrateError(`${argv[0]} failed: ${error || stderr.trim() || "no output"}`);
    return stdout;
  };
}

async function addLog(outage: Outage, run: RunCommand): Promise<void> {
  if (outage.endedMs !== undefined) return;
  // The outage was noticed up to a few checks after the first error.
  const since = `--since=@${Math.floor(outage.sinceMs / 1_000) - 300}`;
  const options = ["--priority=notice", "--lines=100", "--output=cat", "--quiet", since];
  const text = await run(["journalctl", `--unit=grate-${outage.service}`, ...options]).catch(() => "");
  const log = summarizeLog(text.split("\n"));
  if (log.length > 0) outage.log = log;
}

async function send(
  outages: Outage[],
  argv: readonly string[],
  collector: UnitProperties,
  run: RunCommand,
  clock: Clock,
): Promise<Outage[]> {
  const { file, stateDir } = parsePaths(collector);
  const reading = readSavedReceivers(join(stateDir, RECEIVERS_FILE_NAME));
  const saved = await withDeadline(clock, reading, COMMAND_TIMEOUT_MS, () => new Error("timeout")).catch(() => "");
  const input = JSON.stringify({ file, saved, outages } satisfies z.input<typeof senderInputSchema>);
  const job = { argv, input, timeoutMs: 2 * DELIVERY_TIMEOUT_MS };
  const output = await runAsCollector(job, collector, `${RUNTIME_DIRECTORY}/credentials`, run);
  const result = z.object({ outages: z.array(outageSchema), log: z.array(z.string()) }).parse(JSON.parse(output));
  for (const line of result.log) process.stderr.write(addPriority(line));
  return result.outages;
}

/** Reads the collector's copy of its receivers. The collector owns the directory, so a link must not be followed. */
async function readSavedReceivers(path: string): Promise<string> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
  try {
    const stat = await file.stat();
    return stat.isFile() && stat.size <= OUTPUT_BYTES_MAX ? await file.readFile("utf8") : "";
  } finally {
    await file.close();
  }
}

function readHistories(): Histories {
  for (const path of [HISTORY_PATH, HISTORY_COPY_PATH]) {
    try {
      return historiesSchema.parse(JSON.parse(readFileSync(path, "utf8")));
    } catch {
      // Without a history, a current outage is reported once more.
    }
  }
  return { collector: EMPTY_HISTORY, viewer: EMPTY_HISTORY };
}

function save(path: string, histories: unknown): void {
  try {
    replaceFile(path, `${JSON.stringify(histories)}\n`);
  } catch (error) {
    writeError(`grate: cannot write ${path}: ${getErrorMessage(error)}`);
  }
}
