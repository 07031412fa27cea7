/**
 * Compiles the node sensor: `node sensors/node/build.mjs FOLDER` writes FOLDER/grate-sensor-x86_64 (or this machine's
 * architecture). Without a suitable C compiler it prints one line and exits with code 0, because the collector does not
 * need the sensor.
 *
 * `--all` is for releases and their tests, on Debian: it builds for every architecture and treats warnings as errors.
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
  // Strings have fixed-size buffers, and truncation is intentional.
  "-Wno-format-truncation",
  "-fPIE",
  "-static-pie",
  "-fstack-protector-strong",
  "-s",
  "-ffunction-sections",
  "-Wl,--gc-sections",
  // musl does not apply RELRO to a static program, so protect_relocations in sandbox.c does.
  "-Wl,-z,relro,-z,now,-z,noexecstack",
  // This saves 6 kB, because code and constants can share pages.
  "-Wl,-z,noseparate-code",
];

/** With musl, the program is below 200 kB; with glibc, about 1 MB. */
const COMPILERS = ["musl-gcc", "cc"];

const CACHE_DIR = resolve(import.meta.dirname, "../../node_modules/.cache");
const GENERATED_DIR = join(CACHE_DIR, "sensor");

/** Discards musl's debugger and C++ exception tables, which saves 8 kB. glibc needs these tables. */
const LINKER_SCRIPT = "SECTIONS { /DISCARD/ : { *(.eh_frame) *(.comment) } } INSERT AFTER .text;\n";

/** musl-gcc ignores -static-pie. These options select the startup code that relocates the program, and no interpreter. */
const MUSL_PIE_FLAGS = ["-nostartfiles", "-l:rcrt1.o", "-Wl,-static,-pie,--no-dynamic-linker,-z,text"];

/**
 * Matches glibc's linker warning about getaddrinfo in static binaries, plus the preceding line that names the caller.
 * The build prints its own message about glibc instead.
 */
const GLIBC_WARNING = /^(?:.*in function .*\n)?.*warning: Using 'getaddrinfo' in statically linked applications.*\n/gim;

/** Generates the tables and strings that are compiled into the program. */
async function generate() {
  const { module } = await runnerImport(join(import.meta.dirname, "specs-header.ts"), {
    configFile: false,
    logLevel: "error",
  });
  mkdirSync(GENERATED_DIR, { recursive: true });
  const { generateServicesHeader, generateSpecsHeader, generateSpecsTable } =
    /** @type {typeof import("./specs-header.js")} */ (module);
  writeFileSync(join(GENERATED_DIR, "specs.h"), generateSpecsHeader());
  writeFileSync(join(GENERATED_DIR, "specs.c"), generateSpecsTable());
  writeFileSync(join(GENERATED_DIR, "services.h"), generateServicesHeader());
  writeFileSync(join(GENERATED_DIR, "small.ld"), LINKER_SCRIPT);
}

/**
 * Lists the paths of the sensor's files that are in `folder` and have the given extension.
 * @param {string} folder
 * @param {string} extension
 */
function listFiles(folder, extension) {
  return readdirSync(join(import.meta.dirname, folder))
    .filter((name) => name.endsWith(extension))
    .map((name) => join(import.meta.dirname, folder, name));
}

/**
 * Compiles and links the sensor, and throws if the compiler fails.
 * @param {readonly string[]} command the compiler and its options
 * @param {string} output
 */
function compile([compiler = "", ...options], output) {
  const sources = [".", "probes"].flatMap((folder) => listFiles(folder, ".c"));
  const sizeFlags = ["-flto", "-flto-partition=one", "-T", join(GENERATED_DIR, "small.ld")];
  const muslFlags = compiler === "cc" ? [] : [...sizeFlags, ...MUSL_PIE_FLAGS];
  const files = [...sources, join(GENERATED_DIR, "specs.c"), "-lm", "-o", output];
  const args = [...options, ...FLAGS, ...muslFlags, "-I", GENERATED_DIR, ...files];
  const { status, stderr, error } = spawnSync(compiler, args, {
    stdio: ["ignore", "inherit", "pipe"],
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C" },
  });
  if (error !== undefined) throw error;
  process.stderr.write(stderr.replace(GLIBC_WARNING, ""));
  if (status !== 0) throw new Error(`${compiler} failed`);
}

/** Finds a compiler that can also link statically; many machines have no static libc. */
function findCompiler() {
  return COMPILERS.find((compiler) => {
    try {
      const input = "int main(void) { return 0; }";
      execFileSync(compiler, ["-static", "-x", "c", "-", "-o", join(GENERATED_DIR, "tried")], { input, stdio: "pipe" });
      return true;
    } catch {
      return false;
    }
  });
}

/**
 * Returns the compiler command for aarch64. The musl package for aarch64 is unpacked rather than installed, to avoid
 * modifying the build machine.
 */
function prepareArmCompiler() {
  const folder = join(CACHE_DIR, "musl-aarch64");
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
  // The specs file has absolute paths, and the project directory may have moved since the last build.
  const specs = join(folder, "here.specs");
  writeFileSync(specs, readFileSync(original, "utf8").replaceAll("/usr/", `${folder}/usr/`));
  // The program is larger on aarch64; together, these options save several kB.
  const sizeFlags = ["-mcmodel=tiny", "-fomit-frame-pointer", "-Wl,-z,common-page-size=65536"];
  return ["aarch64-linux-gnu-gcc", "-specs", specs, ...sizeFlags];
}

/**
 * Builds the sensor for every supported architecture.
 * @param {string} output
 */
function buildAll(output) {
  compile(["musl-gcc", "-Werror"], join(output, "grate-sensor-x86_64"));
  compile([...prepareArmCompiler(), "-Werror"], join(output, "grate-sensor-aarch64"));
}

/**
 * Builds the sensor for this machine.
 * @param {string} output
 * @returns why nothing was built, or undefined on success
 */
function buildNative(output) {
  const compiler = findCompiler();
  if (compiler === undefined) return "No C compiler";
  const machine = execFileSync("uname", ["-m"], { encoding: "utf8" }).trim();
  const program = join(output, `grate-sensor-${machine}`);
  try {
    compile([compiler], program);
  } catch {
    // The compiler has already printed the reason.
    return `${compiler} failed`;
  }
  if (compiler === "musl-gcc") return;
  const sizeMb = (statSync(program).size / 1e6).toFixed(1);
  process.stdout.write(
    `grate-sensor was built without musl, so it is ${sizeMb} MB instead of 200 kB and may need this machine's glibc to resolve host names (Debian: apt install musl-tools).\n`,
  );
}

const args = process.argv.slice(2);
const isRelease = args[0] === "--all";
const [output = "dist/sensor"] = isRelease ? args.slice(1) : args;
await generate();
mkdirSync(output, { recursive: true });
const failure = isRelease ? buildAll(output) : buildNative(output);
if (failure === undefined) {
  copyFileSync(join(import.meta.dirname, "LICENSES.md"), join(output, "LICENSES.md"));
} else {
  rmSync(output, { recursive: true });
  process.stdout.write(
    `${failure}: grate-sensor, the program for compute nodes, was not built (Debian: apt install musl-tools).\n`,
  );
}
