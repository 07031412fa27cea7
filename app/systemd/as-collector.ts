/**
 * Runs a program with the collector's user, groups, environment and credentials. Anything that is missing is left
 * out, because it may be the very reason why the collector cannot start.
 */
import { chmodSync, chownSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { getErrorMessage } from "../../core/base/errors.js";
import { writeError } from "../../core/base/journal.js";
import { readTextFile } from "../../core/base/read-text-file.js";
import { DEFAULT_PATH, type ProcessJob } from "../../core/process/process-runner.js";
import {
  type Credential,
  listEnvironmentFiles,
  parseCredentials,
  parseEnvironment,
  parseEnvironmentFile,
  parsePaths,
} from "./unit-settings.js";
import type { UnitProperties } from "./unit-status.js";

/** Runs a program, and resolves with its output. Rejects if it fails. */
export type RunCommand = (argv: readonly string[], options?: Partial<Omit<ProcessJob, "argv">>) => Promise<string>;

/** systemd's own limit for all credentials of a unit. */
const CREDENTIAL_BYTES_MAX = 2 ** 20;

/** The IDs that systemd gives to dynamic users. */
const DYNAMIC_IDS = { first: 61_184, last: 65_519 } as const;

/**
 * Runs a program as the collector would, and resolves with its output. The caller must be root.
 * @param directory holds copies of the credentials while the program runs; $CREDENTIALS_DIRECTORY names it
 */
export async function runAsCollector(
  { argv, ...options }: Pick<ProcessJob, "argv" | "input" | "timeoutMs">,
  unit: UnitProperties,
  directory: string,
  run: RunCommand,
): Promise<string> {
  const { uid, gid, groups } = await findIdentity(unit, run);
  const env = { PATH: DEFAULT_PATH, ...parseEnvironment(unit), CREDENTIALS_DIRECTORY: directory };
  for (const path of listEnvironmentFiles(unit)) {
    Object.assign(env, parseEnvironmentFile(await readTextFile(path, CREDENTIAL_BYTES_MAX).catch(() => "")));
  }
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  chmodSync(directory, 0o711);
  try {
    for (const credential of parseCredentials(await run(["systemctl", "cat", "grate-collector"]).catch(() => ""))) {
      const path = join(directory, basename(credential.name));
      try {
        const value = await readCredential(credential, run);
        rmSync(path, { force: true });
        writeFileSync(path, value, { mode: 0o400 });
        chownSync(path, Number(uid), Number(gid));
      } catch (error) {
        writeError(`grate: cannot read the credential ${credential.name}: ${getErrorMessage(error)}`);
      }
    }
    const identity = [`--reuid=${uid}`, `--regid=${gid}`, `--groups=${groups.join(",")}`];
    return await run(["setpriv", ...identity, "--", ...argv], { ...options, env });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function findIdentity(unit: UnitProperties, run: RunCommand) {
  const account = await run(["id", "--", unit["User"] || "grate"]).catch(() => "");
  const [uid = await findDynamicId(unit, run), userGid = uid, ...memberships] = account.match(/(?<=[=,])\d+/g) ?? [];
  const findGroups = async (names = "") => {
    const entries = (names.match(/\S+/g) ?? []).map((name) => run(["getent", "group", name]).catch(() => ""));
    return (await Promise.all(entries)).flatMap((entry) => entry.split(":")[2] ?? []);
  };
  const [gid = userGid] = await findGroups(unit["Group"]);
  return { uid, gid, groups: [gid, ...memberships, ...(await findGroups(unit["SupplementaryGroups"]))] };
}

/** Returns the ID of a dynamic user whose service is down, so that it has no account. It still owns the state. */
async function findDynamicId(unit: UnitProperties, run: RunCommand): Promise<string> {
  const owner = Number(await run(["stat", "-Lc", "%u", parsePaths(unit).stateDir]).catch(() => ""));
  return String(owner >= DYNAMIC_IDS.first && owner <= DYNAMIC_IDS.last ? owner : DYNAMIC_IDS.last);
}

async function readCredential({ name, paths, value, isEncrypted }: Credential, run: RunCommand): Promise<string> {
  const path = paths.find((candidate) => existsSync(candidate)) ?? paths[0];
  if (isEncrypted) return run(["systemd-creds", "decrypt", `--name=${name}`, path ?? "-", "-"], { input: value });
  return path === undefined ? value : readTextFile(path, CREDENTIAL_BYTES_MAX);
}
