/**
 * Compiles the node sensor: `node sensors/node/build.mjs FOLDER` writes FOLDER/grate-sensor-x86_64 (or whatever this machine is).
 * Without a suitable C compiler it prints one line and exits with code 0, because the collector does not need the sensor.
 *
 * `--all` is for releases and their tests, on Debian: every architecture, and warnings are errors.
 */
import { execFileSync, spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { runnerImport } from "vite";

const FLAGS = [
  "-std=gnu11",
  "-Os",
  "-Wall",
  "-Wextra",
  // Texts have fixed sizes; longer ones are truncated on purpose.
  "-Wno-format-truncation",
  "-static",
  "-s",
  "-ffunction-sections",
  "-Wl,--gc-sections",
  // RELRO protects tables that a static program does not have, and costs 50 kB on aarch64.
  "-Wl,-z,norelro",
  // Saves 6 kB, as code and constants need no pages of their own.
  "-Wl,-z,noseparate-code",
];

/** With musl, the program is about 150 kB; with glibc, about 1 MB. */
const COMPILERS = ["musl-gcc", "cc"];

const CACHE = resolve(import.meta.dirname, "../../node_modules/.cache");
const GENERATED = join(CACHE, "sensor");

/** Discards musl's tables for debuggers and C++ exceptions, 8 kB. glibc needs them. */
const LINKER_SCRIPT = "SECTIONS { /DISCARD/ : { *(.eh_frame) *(.comment) } } INSERT AFTER .text;\n";

/**
 * glibc makes the linker print this for every static program that resolves host names, after a line that names the caller.
 * The build reports the use of glibc in its own words instead.
 */
const GLIBC_WARNING = /^(?:.*in function .*\n)?.*warning: Using 'getaddrinfo' in statically linked applications.*\n/gim;

/** Generates tables and texts that are compiled into the program. */
async function generate() {
  const { module } = await runnerImport(join(import.meta.dirname, "specs-header.ts"), {
    configFile: false,
    logLevel: "error",
  });
  mkdirSync(GENERATED, { recursive: true });
  const { servicesHeader, specsHeader, specsTable } = /** @type {typeof import("./specs-header.js")} */ (module);
  writeFileSync(join(GENERATED, "specs.h"), specsHeader());
  writeFileSync(join(GENERATED, "specs.c"), specsTable());
  writeFileSync(join(GENERATED, "services.h"), servicesHeader());
  writeFileSync(join(GENERATED, "small.ld"), LINKER_SCRIPT);
}

/** @param {string} folder @param {string} extension */
function filesHere(folder, extension) {
  return readdirSync(join(import.meta.dirname, folder))
    .filter((name) => name.endsWith(extension))
    .map((name) => join(import.meta.dirname, folder, name));
}

/** @param {readonly string[]} command compiler and its options @param {string} output */
function compile([compiler = "", ...options], output) {
  const sources = [".", "probes"].flatMap((folder) => filesHere(folder, ".c"));
  const small =
    compiler === "cc" ? [] : ["-flto", "-flto-partition=one", "-fno-pie", "-T", join(GENERATED, "small.ld")];
  const files = [...sources, join(GENERATED, "specs.c"), "-lm", "-o", output];
  const args = [...options, ...FLAGS, ...small, "-I", GENERATED, ...files];
  const { status, stderr, error } = spawnSync(compiler, args, {
    stdio: ["ignore", "inherit", "pipe"],
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C" },
  });
  if (error !== undefined) throw error;
  process.stderr.write(stderr.replace(GLIBC_WARNING, ""));
  if (status !== 0) throw new Error(`${compiler} failed`);
}

/** @returns a compiler that can also link: many machines have no static libc */
function findCompiler() {
  return COMPILERS.find((compiler) => {
    try {
      const input = "int main(void) { return 0; }";
      execFileSync(compiler, ["-static", "-x", "c", "-", "-o", join(GENERATED, "tried")], { input, stdio: "pipe" });
      return true;
    } catch {
      return false;
    }
  });
}

/** Unpacks musl for the foreign architecture instead of installing it, which leaves this machine unchanged. */
function armCompiler() {
  const folder = join(CACHE, "musl-aarch64");
  const original = join(folder, "usr/lib/aarch64-linux-musl/musl-gcc.specs");
  if (!existsSync(original)) {
    for (const part of ["lists/partial", "archives/partial"]) mkdirSync(join(folder, part), { recursive: true });
    const options = ["APT::Architecture=arm64", "APT::Architectures=arm64", `Dir::State::Lists=${folder}/lists`];
    const run = (/** @type {string} */ program, /** @type {string[]} */ ...args) =>
      execFileSync(program, args, { cwd: folder, stdio: ["ignore", "ignore", "inherit"] });
    const apt = (/** @type {string[]} */ ...args) =>
      run("apt-get", "-qq", ...[...options, `Dir::Cache=${folder}`].flatMap((option) => ["-o", option]), ...args);
    apt("update");
    apt("download", "musl-dev");
    run("dpkg", "-x", ...readdirSync(folder).filter((name) => name.endsWith(".deb")), ".");
  }
  // Its paths are absolute, and the project's folder may have been moved since the last build.
  const specs = join(folder, "here.specs");
  writeFileSync(specs, readFileSync(original, "utf8").replaceAll("/usr/", `${folder}/usr/`));
  // The program is larger on aarch64; together, these options save several kB.
  const small = ["-mcmodel=tiny", "-fomit-frame-pointer", "-Wl,-z,common-page-size=65536"];
  return ["aarch64-linux-gnu-gcc", "-specs", specs, ...small];
}

/** @param {string} output */
function buildAll(output) {
  compile(["musl-gcc", "-Werror"], join(output, "grate-sensor-x86_64"));
  compile([...armCompiler(), "-Werror"], join(output, "grate-sensor-aarch64"));
}

/** @param {string} output @returns why nothing was built, undefined on success */
function buildHere(output) {
  const compiler = findCompiler();
  if (compiler === undefined) return "No C compiler";
  const machine = execFileSync("uname", ["-m"], { encoding: "utf8" }).trim();
  const program = join(output, `grate-sensor-${machine}`);
  try {
    compile([compiler], program);
  } catch {
    // The compiler has printed the reason.
    return `${compiler} failed`;
  }
  if (compiler === "musl-gcc") return;
  const sizeMb = (statSync(program).size / 1e6).toFixed(1);
  process.stdout.write(
    `grate-sensor was built without musl, so it is ${sizeMb} MB instead of 150 kB and may need this machine's glibc to resolve host names (Debian: apt install musl-tools).\n`,
  );
}

const args = process.argv.slice(2);
const isRelease = args[0] === "--all";
const [output = "dist/sensor"] = isRelease ? args.slice(1) : args;
await generate();
mkdirSync(output, { recursive: true });
const fault = isRelease ? buildAll(output) : buildHere(output);
if (fault === undefined) {
  copyFileSync(join(import.meta.dirname, "LICENSES.md"), join(output, "LICENSES.md"));
} else {
  rmSync(output, { recursive: true });
  process.stdout.write(
    `${fault}: grate-sensor, the program for compute nodes, is not built (Debian: apt install musl-tools).\n`,
  );
}
