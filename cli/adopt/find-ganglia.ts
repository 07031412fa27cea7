import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { parseAddress } from "../../core/net/address.js";
import { DEFAULT_PATH } from "../../core/process/process-runner.js";
import { parseDaemonAddress } from "../../storage/gmetad/archive/daemon/daemon-address.js";
import { type DataSource, extractGmetadFacts, type GmetadFacts } from "./facts/gmetad-facts.js";
import { extractGmondFacts, type GmondFacts } from "./facts/gmond-facts.js";
import { extractSlurmFacts, type SlurmFacts } from "./facts/slurm-facts.js";
import { parseConfPhp } from "./parse/parse-conf-php.js";
import { parseGmetadConf } from "./parse/parse-gmetad-conf.js";
import { parseGmondConf } from "./parse/parse-gmond-conf.js";
import { parseSlurmConf } from "./parse/parse-slurm-conf.js";
import { type ReadResult, readSettings } from "./read-settings.js";
import { type RrdHistory, surveyRrdHistory } from "./rrd-history.js";
import { findSetting, type LocatedSetting, type ParseSettings, type SkippedLine } from "./setting.js";
import { STANDARD_PATHS } from "./standard-paths.js";

export interface SearchOptions {
  /** Paths given by the user, which override the standard locations. */
  readonly gmetad?: string | undefined;
  readonly rrds?: string | undefined;
  /** Prefix for all paths; "/" except in tests. */
  readonly root?: string;
}

export interface SlurmSetup extends SlurmFacts {
  readonly file: string;
  /**
   * The directory containing the Slurm commands; undefined if it is a standard location, or "" if the commands were not
   * found.
   */
  readonly commands: string | undefined;
}

export interface RrdSetup extends RrdHistory {
  readonly dir: string;
  readonly isCaseSensitive: boolean;
  readonly rrdcached: string | undefined;
}

export interface GangliaSetup {
  /** The files that were read, each with a summary. */
  readonly files: readonly { readonly file: string; readonly summary: string }[];
  readonly skipped: readonly SkippedLine[];
  /** The detected data sources. Never empty. */
  readonly dataSources: readonly DataSource[];
  readonly grid: string | undefined;
  readonly authority: string | undefined;
  readonly slurm: SlurmSetup | undefined;
  readonly rrds: RrdSetup | undefined;
  /** Ports used by gmetad and gmond, on this or other machines. */
  readonly ports: ReadonlySet<number>;
}

interface SettingsFile extends ReadResult {
  readonly file: string;
}

/**
 * Detects Ganglia and Slurm on this machine, along with the settings that a collector needs to run alongside them. Does
 * not modify anything.
 * @throws GrateError if a user-specified file cannot be read or no data source is found
 */
export async function findGanglia(options: SearchOptions): Promise<GangliaSetup> {
  const { root = "/" } = options;
  const siblingPaths = options.gmetad === undefined ? [] : [join(dirname(resolve(options.gmetad)), "gmond.conf")];
  const read = async (paths: readonly string[], parse: ParseSettings) => readFirstExistingFile(paths, parse, root);
  const gmetadFile =
    options.gmetad === undefined
      ? await read(STANDARD_PATHS.gmetad, parseGmetadConf)
      : await readNamed(resolve(options.gmetad), parseGmetadConf, root);
  const gmondFile = await read([...siblingPaths, ...STANDARD_PATHS.gmond], parseGmondConf);
  const webFile = await read(STANDARD_PATHS.web, parseConfPhp);
  const slurmFile = await read(STANDARD_PATHS.slurm, parseSlurmConf);

  const gmetad = gmetadFile && extractGmetadFacts(gmetadFile.settings);
  const gmond = gmondFile && extractGmondFacts(gmondFile.settings);
  const dataSources = gmetad?.dataSources.length ? gmetad.dataSources : findFallbackSources(webFile, gmondFile, gmond);
  if (dataSources.length === 0) {
    const searchedLocation = gmetadFile?.file ?? "the standard locations";
    throw new GrateError(
      `adopt: no Ganglia data sources in ${searchedLocation}; specify the path to gmetad.conf with --gmetad FILE`,
    );
  }
  const slurm = slurmFile && inspectSlurm(slurmFile, root);
  const rrds = findRrds(options, gmetad, webFile?.settings ?? [], root);
  return {
    files: [
      ...describeFile(gmetadFile, gmetad && summarizeGmetad(gmetad)),
      ...describeFile(gmondFile, gmond && `cluster ${gmond.cluster}`),
      ...describeFile(webFile, "Ganglia web frontend"),
      ...describeFile(slurmFile, slurm && `cluster ${slurm.cluster || "(unnamed)"}, nodes: ${slurm.nodeCount}`),
    ],
    skipped: [
      ...[gmetadFile, gmondFile, webFile, slurmFile].flatMap((file) => file?.skipped ?? []),
      ...(gmetad?.skipped ?? []),
    ],
    dataSources,
    grid: gmetad?.grid,
    authority: gmetad?.authority,
    slurm,
    rrds,
    ports: new Set([
      ...(gmetad?.ports ?? []),
      ...(gmond?.addresses ?? []).map(({ port }) => port),
      ...dataSources.flatMap(({ addresses }) => addresses.map(({ port }) => port)),
    ]),
  };
}

function describeFile(
  file: SettingsFile | undefined,
  summary: string | undefined,
): { file: string; summary: string }[] {
  return file === undefined || summary === undefined ? [] : [{ file: file.file, summary }];
}

function summarizeGmetad({ dataSources, grid }: GmetadFacts): string {
  return `data sources: ${dataSources.length}${grid === undefined ? "" : `, grid ${grid}`}`;
}

async function readNamed(file: string, parse: ParseSettings, root: string): Promise<SettingsFile> {
  try {
    return { file, ...(await readSettings(file, parse, root)) };
  } catch (error) {
    throw new GrateError(`adopt: cannot read ${file}: ${getErrorMessage(error)}`);
  }
}

/**
 * Reads the settings from the first file that exists. If that file cannot be read, the reason is returned in `skipped`.
 */
async function readFirstExistingFile(
  paths: readonly string[],
  parse: ParseSettings,
  root: string,
): Promise<SettingsFile | undefined> {
  const file = paths.find((path) => existsSync(join(root, path)));
  if (file === undefined) return undefined;
  try {
    return { file, ...(await readSettings(file, parse, root)) };
  } catch (error) {
    return { file, settings: [], skipped: [{ file, line: 0, why: `cannot be read: ${getErrorMessage(error)}` }] };
  }
}

/**
 * Finds a fallback source when gmetad.conf provides none: the web frontend's gmetad, which may be on another machine,
 * or else the local gmond.
 */
function findFallbackSources(
  web: SettingsFile | undefined,
  gmondFile: SettingsFile | undefined,
  gmond: GmondFacts | undefined,
): DataSource[] {
  const configuredPort = Number(findSetting(web?.settings ?? [], "ganglia_port")) || INTERACTIVE_PORT;
  // The web frontend uses the interactive port, but a collector needs the full document from the XML port.
  const port = configuredPort === INTERACTIVE_PORT ? XML_PORT : configuredPort;
  const gmetad = parseAddress(`${findSetting(web?.settings ?? [], "ganglia_ip") ?? ""}:${port}`);
  if (web !== undefined && gmetad !== undefined) {
    return [{ label: "gmetad", addresses: [gmetad], everyS: STEP_S, location: web.file }];
  }
  const [address] = gmond?.addresses ?? [];
  if (gmondFile === undefined || gmond === undefined || address === undefined) return [];
  return [{ label: gmond.cluster, addresses: [address], everyS: STEP_S, location: gmondFile.file }];
}

const XML_PORT = 8651;
const INTERACTIVE_PORT = 8652;
const STEP_S = 15;

function inspectSlurm({ file, settings }: SettingsFile, root: string): SlurmSetup {
  const standardDirs = DEFAULT_PATH.split(":");
  const siblingBinDir = resolve(dirname(file), "../bin");
  const commandsDir = [...standardDirs, siblingBinDir].find((path) => existsSync(join(root, path, "sinfo")));
  return {
    file,
    ...extractSlurmFacts(settings),
    commands: standardDirs.includes(commandsDir ?? "") ? undefined : (commandsDir ?? ""),
  };
}

/**
 * Finds gmetad's RRD directory and measures how much history it holds.
 * @throws GrateError if the user-specified directory cannot be read
 */
function findRrds(
  { rrds }: SearchOptions,
  gmetad: GmetadFacts | undefined,
  web: readonly LocatedSetting[],
  root: string,
): RrdSetup | undefined {
  const paths = [gmetad?.rrdDir, findSetting(web, "rrds"), ...STANDARD_PATHS.rrds].filter((path) => path !== undefined);
  const dir = rrds === undefined ? paths.find((path) => existsSync(join(root, path))) : resolve(rrds);
  if (dir === undefined) return undefined;
  const history = surveyRrdHistory(join(root, dir));
  if (rrds !== undefined && history.error !== "") throw new GrateError(`adopt: cannot read ${dir}: ${history.error}`);
  const daemon = gmetad?.rrdcached ?? findSetting(web, "rrdcached_socket") ?? "";
  return {
    dir,
    ...history,
    isCaseSensitive: gmetad?.isCaseSensitive ?? true,
    rrdcached: parseDaemonAddress(daemon) === undefined ? undefined : daemon,
  };
}
