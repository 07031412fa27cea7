/**
 * The real programs that tests run against, and how to install them on Debian. This file is plain JavaScript because it
 * runs before anything is built.
 */
import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";

/** Maps each program or file that tests need to the Debian package that provides it. */
export const PEERS = Object.freeze({
  gmond: "ganglia-monitor",
  gmetric: "ganglia-monitor",
  gstat: "ganglia-monitor",
  // Adds seven disk I/O metrics to gmond's 32 default metrics, for a total of 39.
  "/etc/ganglia/conf.d/mod_io.conf": "ganglia-modules-linux",
  gmetad: "gmetad",
  rrdtool: "rrdtool",
  rrdcached: "rrdcached",
  "victoria-metrics": "victoria-metrics",
  prometheus: "prometheus",
  "prometheus-node-exporter": "prometheus-node-exporter",
  "prometheus-alertmanager": "prometheus-alertmanager",
  slurmctld: "slurm-wlm",
  slurmd: "slurm-wlm",
  squeue: "slurm-wlm",
  munged: "munge",
  saslauthd: "sasl2-bin",
  nginx: "nginx-light",
  // Used to create credentials that are ten minutes old.
  faketime: "faketime",
  curl: "curl",
  rsyslogd: "rsyslog",
  msmtp: "msmtp",
  // Tests use the headless shell. The full browser loads its user interface for every page, which takes longer than
  // most tests.
  "chromium-headless-shell": "chromium-headless-shell",
  ip: "iproute2",
  xmllint: "libxml2-utils",
  openssl: "openssl",
  ps: "procps",
  // Programs that the runbooks tell an administrator to run.
  ping: "iputils-ping",
  lsof: "lsof",
  // The SSH client and server. `grate pick` and pools direct users to SSH servers.
  ssh: "openssh-client",
  sshd: "openssh-server",
  named: "bind9",
  nsupdate: "bind9-dnsutils",
  // Creates the root file system in which a real systemd runs the units.
  debootstrap: "debootstrap",
  // Used to build the node sensor and to build its tests with AddressSanitizer.
  "musl-gcc": "musl-tools",
  gcc: "gcc",
  "/usr/include/stdio.h": "libc6-dev",
  // Used to build the sensor for aarch64.
  "aarch64-linux-gnu-gcc": "gcc-aarch64-linux-gnu",
  "qemu-aarch64-static": "qemu-user-static",
  // Measures how long a poll holds gmond's lock in `npm run bench -- harmless`.
  strace: "strace",
  // The baseline that our sensor is compared with in `npm run bench -- sensor`.
  collectd: "collectd-core",
});

/** Directories to search in addition to PATH. Debian installs daemons outside an ordinary user's PATH. */
const EXTRA_DIRECTORIES = ["/usr/sbin", "/sbin", "/usr/local/sbin"];

/** Flags that stop Chromium from repeatedly trying to contact its vendor's servers. */
export const CHROMIUM_FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/**
 * Finds a program on the PATH or in the sbin directories.
 * @param {string} program
 * @returns {string | undefined} its full path
 */
export function findProgram(program) {
  if (program.startsWith("/")) return existsSync(program) ? program : undefined;
  const folders = [...(process.env.PATH ?? "").split(delimiter), ...EXTRA_DIRECTORIES];
  return folders.map((folder) => join(folder, program)).find(isExecutable);
}

/**
 * Whether the current user may execute the file.
 * @param {string} path
 */
function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Lists the Debian packages that provide the missing programs, without duplicates.
 * @returns {string[]}
 */
export function listMissingPackages() {
  const missing = Object.entries(PEERS).filter(([program]) => findProgram(program) === undefined);
  return [...new Set(missing.map(([, debianPackage]) => debianPackage))];
}

/** Whether this process can install packages, which requires running as root on Debian with apt-get available. */
export function canInstall() {
  return process.getuid?.() === 0 && existsSync("/etc/debian_version") && findProgram("apt-get") !== undefined;
}

const POLICY = "/usr/sbin/policy-rc.d";
const POLICY_BACKUP = "/usr/sbin/policy-rc.d.kept-by-grate-tests";
const POLICY_MARK = "# Made by Grate's tests for the time of an installation.";

/** @param {string[]} args */
function runApt(args) {
  return spawnSync("apt-get", ["-q", "-o", "DPkg::Lock::Timeout=120", ...args], {
    env: { ...process.env, DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" },
    stdio: ["ignore", "ignore", "inherit"],
  });
}

/** Downloads the current package lists. */
export function updatePackageLists() {
  runApt(["update"]);
}

/**
 * Installs Debian packages. During the installation, policy-rc.d exits with 101 ("not allowed"), so that no daemon is
 * started, stopped or restarted.
 * @param {string[]} packages
 * @returns {boolean} whether all of them were installed
 */
export function installPackages(packages) {
  forbidDaemons();
  try {
    updatePackageLists();
    return runApt(["install", "-y", "--no-install-recommends", "--no-upgrade", ...packages]).status === 0;
  } finally {
    allowDaemons();
  }
}

function forbidDaemons() {
  if (existsSync(POLICY) && !readFileSync(POLICY, "utf8").includes(POLICY_MARK)) renameSync(POLICY, POLICY_BACKUP);
  writeFileSync(POLICY, `#!/bin/sh\n${POLICY_MARK}\nexit 101\n`, { mode: 0o755 });
}

function allowDaemons() {
  rmSync(POLICY, { force: true });
  if (existsSync(POLICY_BACKUP)) renameSync(POLICY_BACKUP, POLICY);
}
