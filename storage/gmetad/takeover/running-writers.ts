/**
 * Searches /proc for processes that write RRD files, based on their name, their open files, and the directory in their
 * configuration.
 */
import { readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { resolve } from "node:path";

export interface RunningWriter {
  readonly pid: number;
  /**
   * Name of the program: gmetad, rrdcached, "grate" for another Grate instance, or any other program that has an RRD
   * file open.
   */
  readonly program: string;
  readonly why: string;
}

interface Process {
  readonly pid: number;
  /** The process's directory in /proc. */
  readonly path: string;
}

const PID = /^\d+$/;
const SETTING = /^[ \t]*(\w+)[ \t]+(?:"([^"\n]*)"|'([^'\n]*)'|([^\s#]+))/gm;
const GMETAD_CONFIG = "/etc/ganglia/gmetad.conf";
/** gmetad's default RRD directory. */
const GMETAD_ROOT = "/var/lib/ganglia/rrds";

/**
 * Finds the processes that write to the directory or have a file in it open, as far as permissions allow.
 * @param directory absolute, without symbolic links
 * @param proc the mount point of procfs; if it is not available, no processes are found
 */
export function findRunningWriters(directory: string, proc = "/proc"): RunningWriter[] {
  return listProcesses(proc).flatMap(({ pid, path }) => {
    const hasOpenFile = listEntries(`${path}/fd`).some((fd) => isBelow(readLink(`${path}/fd/${fd}`) ?? "", directory));
    // A gmetad process is reported as gmetad, even if it currently has a file open.
    const why =
      describeDaemonConflict(path, directory) ??
      (hasOpenFile ? `${readProgramName(path)} has a file open in this directory` : undefined);
    return why === undefined ? [] : [{ pid, program: readProgramName(path), why }];
  });
}

/**
 * Like findRunningWriters, but only finds gmetad and rrdcached. It takes 10 us per process, and ignores programs that
 * only read a file.
 */
export function findRunningDaemons(directory: string, proc = "/proc"): RunningWriter[] {
  return listProcesses(proc).flatMap(({ pid, path }) => {
    const why = describeDaemonConflict(path, directory);
    return why === undefined ? [] : [{ pid, program: readProgramName(path), why }];
  });
}

function listProcesses(proc: string): Process[] {
  return listEntries(proc)
    .filter((name) => PID.test(name) && Number(name) !== process.pid)
    .map((name) => ({ pid: Number(name), path: `${proc}/${name}` }));
}

function readProgramName(path: string): string {
  return (readText(`${path}/comm`) ?? "").trim();
}

/**
 * Describes the conflict if the process is a daemon that writes to the directory. Returns undefined for other programs,
 * and for daemons that use a different directory.
 */
function describeDaemonConflict(path: string, directory: string): string | undefined {
  const program = readProgramName(path);
  if (program !== "gmetad" && program !== "rrdcached") return undefined;
  const args = readText(`${path}/cmdline`)?.split("\0") ?? [];
  // A zombie has no command line.
  if (args.every((arg) => arg === "") || !mayWrite(path, directory) || isInContainer(path)) return undefined;
  if (program === "gmetad") {
    const root = findGmetadRoot(path, args);
    return root !== undefined && resolveLinks(root) === directory
      ? "it is the gmetad that uses this directory as its rrd_rootdir"
      : undefined;
  }
  const base = findOption(args, "-b");
  const isBase = base !== undefined && isBelow(directory, resolveLinks(resolveProcessPath(path, base)));
  return isBase ? "it is an rrdcached whose base directory (-b) contains this directory" : undefined;
}

/**
 * Returns whether the process can write to the directory. Any user can run a program called gmetad, but only root,
 * Grate's user and the directory's owner have write access.
 */
function mayWrite(path: string, directory: string): boolean {
  const owner = readOwner(path);
  return owner === 0 || owner === process.geteuid?.() || owner === readOwner(directory);
}

/** Returns whether the process is running in a container, where the same path may refer to a different file. */
function isInContainer(path: string): boolean {
  const numbers = /^NSpid:\s+(.*)$/m.exec(readText(`${path}/status`) ?? "")?.[1];
  return numbers !== undefined && numbers.trim().split(/\s+/).length > 1;
}

/**
 * Finds the RRD directory of a gmetad process. Returns undefined if it does not write files or its configuration cannot
 * be read.
 * @param args the process's command line
 */
function findGmetadRoot(path: string, args: readonly string[]): string | undefined {
  const inputPath = findOption(args, "-c") ?? findOption(args, "--conf");
  const config = readText(resolveProcessPath(path, inputPath ?? GMETAD_CONFIG));
  if (config === undefined) return inputPath === undefined ? GMETAD_ROOT : undefined;
  // Only this exact value disables writing.
  if (findSetting(config, "write_rrds") === "off") return undefined;
  return resolveProcessPath(path, findSetting(config, "rrd_rootdir") ?? GMETAD_ROOT);
}

/** Reads a setting the way gmetad does: names are case-insensitive, and values may be quoted. */
function findSetting(config: string, name: string): string | undefined {
  for (const [, key, double, single, bare] of config.matchAll(SETTING)) {
    if (key?.toLowerCase() === name) return double ?? single ?? bare;
  }
  return undefined;
}

/** Returns the value of an option, which is either the next argument or attached to the option. */
function findOption(args: readonly string[], option: string): string | undefined {
  const index = args.findIndex((arg) => arg.startsWith(option));
  if (index < 0) return undefined;
  const rest = (args[index] as string).slice(option.length);
  return rest === "" ? args[index + 1] : rest.replace(/^=/, "");
}

/**
 * Resolves a path from the point of view of the process. Relative paths can only be resolved if the process's working
 * directory is accessible.
 */
function resolveProcessPath(path: string, inputPath: string): string {
  return resolve(readLink(`${path}/cwd`) ?? "/", inputPath);
}

function isBelow(path: string, directory: string): boolean {
  if (directory === "") return false;
  return path === directory || path.startsWith(directory === "/" ? "/" : `${directory}/`);
}

/** Runs a function that reads from /proc. Returns undefined if the process has exited or is not accessible. */
function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const listEntries = (path: string): string[] => tryRead(() => readdirSync(path)) ?? [];
const readText = (path: string): string | undefined => tryRead(() => readFileSync(path, "utf8"));
const resolveLinks = (path: string): string => tryRead(() => realpathSync(path)) ?? path;
const readLink = (path: string): string | undefined => tryRead(() => readlinkSync(path));
const readOwner = (path: string): number | undefined => tryRead(() => statSync(path).uid);
