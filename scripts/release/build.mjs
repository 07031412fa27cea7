/** `npm run release`: writes all files of a release to release/. docs/internals/releases.md describes them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createBillOfMaterials,
  generateReleaseNotes,
  getReleaseVersion,
  listBundledComponents,
  toNpmComponent,
} from "./describe.mjs";
import { formatManPage, generateBashCompletion, parseCommands } from "./manuals.mjs";
import { addServiceFiles, buildDeb, buildRpm, GRATE, SENSOR } from "./packages.mjs";
import { buildSqliteModule } from "./sqlite-module.mjs";
import { ensureRuntime, PROJECT, RUNTIME, sh } from "./tools.mjs";

/** Required programs, and the Debian packages that provide them. */
const REQUIRED_TOOLS = {
  debootstrap: "debootstrap",
  rpmbuild: "rpm",
  "musl-gcc": "musl-tools",
  "aarch64-linux-gnu-gcc": "gcc-aarch64-linux-gnu",
};

/** Packages that are not bundled, because they contain or load compiled code. */
const NATIVE_MODULES = [
  "better-sqlite3",
  "bindings",
  "file-uri-to-path",
  "@resvg/resvg-js",
  "@resvg/resvg-js-linux-x64-gnu",
];

/**
 * Reads a text file.
 * @param {string[]} path relative to the project's root
 */
const read = (...path) => readFileSync(join(PROJECT, ...path), "utf8");

function checkMachine() {
  const missing = Object.entries(REQUIRED_TOOLS).flatMap(([program, name]) =>
    sh(`command -v ${program} || true`) ? [] : name,
  );
  if (process.arch === "x64" && process.getuid?.() === 0 && missing.length === 0) return;
  const hint = missing.length === 0 ? "" : `: apt install ${missing.join(" ")}`;
  process.stderr.write(`A release must be built as root on x86-64 Debian 12 or later${hint}\n`);
  process.exit(1);
}

/**
 * Copies Grate's runtime files and documentation into the release tree.
 * @param {string} tree
 * @param {string} version
 */
function assembleReleaseTree(tree, version) {
  sh(
    `npm run --silent build
    mkdir -p "$tree"/{dist,runtime,share/man/man1,share/bash-completion/completions}
    cp -r dist/{cli,viewer} "$tree/dist"
    node sensors/node/build.mjs --all "$tree/dist/sensor"
    git ls-files -z '*.md' LICENSE deploy docs ':!test' ':!scripts/release/tarball' | xargs -0 cp --parents -t "$tree"
    cp scripts/release/tarball/* "$tree"
    cp "$runtime"/{bin/node,LICENSE} "$tree/runtime"
    tar -c --exclude={build,deps,src} ${NATIVE_MODULES.map((name) => `node_modules/${name}`).join(" ")} | tar -xC "$tree" --no-same-owner
    install -D "$sqlite" "$tree/node_modules/better-sqlite3/build/Release/better_sqlite3.node"
    chmod -R u+w,go=u-w "$tree"`,
    { tree, runtime: ensureRuntime(), sqlite: buildSqliteModule() },
  );
  writeFileSync(join(tree, "package.json"), `${JSON.stringify({ version, type: "module" })}\n`);
}

/**
 * Writes the man pages and the bash completion script.
 * @param {string} tree
 * @param {{ version: string, date: string }} release
 */
function writeManuals(tree, release) {
  const getHelp = (/** @type {string} */ command) => sh(`"$tree"/${command} --help`, { tree });
  const help = getHelp("grate");
  const commands = parseCommands(help).map((command) => ({ ...command, help: getHelp(`grate ${command.name}`) }));
  const pages = commands.map((command) => ({ ...command, name: `grate-${command.name}`, seeAlso: ["grate"] }));
  // The page for "grate sensor" needs a different name, because the node sensor's package may also be installed.
  for (const page of pages) if (page.name === SENSOR.name) page.name = "grate-sensor-command";
  const sensor = ["", "install"].map((command) => getHelp(`dist/sensor/grate-sensor-x86_64 ${command}`)).join("\n\n");
  for (const page of [
    { name: GRATE.name, summary: GRATE.summary, help, seeAlso: pages.map(({ name }) => name) },
    { name: SENSOR.name, summary: SENSOR.summary, help: sensor, seeAlso: ["grate"] },
    ...pages,
  ]) {
    writeFileSync(join(tree, `share/man/man1/${page.name}.1`), formatManPage(page, release));
  }
  const completion = generateBashCompletion(new Map(commands.map(({ name, help }) => [name, help])));
  writeFileSync(join(tree, "share/bash-completion/completions/grate"), completion);
}

function listComponents() {
  const sqlite = /#define SQLITE_VERSION +"(.+)"/.exec(read("node_modules/better-sqlite3/deps/sqlite3/sqlite3.h"));
  const musl = sh("dpkg-query -W -f '$''{source:Upstream-Version}' musl-dev");
  return [
    { name: "node", version: RUNTIME.version, license: "MIT", purl: `pkg:generic/node@${RUNTIME.version}` },
    { name: "sqlite", version: sqlite?.[1] ?? "", license: "blessing", purl: `pkg:generic/sqlite@${sqlite?.[1]}` },
    { name: "musl", version: musl, license: "MIT", purl: `pkg:generic/musl@${musl}` },
    { name: "Open Sans", version: "1.10", license: "Apache-2.0" },
    ...NATIVE_MODULES.map((name) => toNpmComponent(JSON.parse(read("node_modules", name, "package.json")))),
    ...["cli", "viewer/public"].flatMap((directory) => listBundledComponents(read("dist", directory, "LICENSES.md"))),
  ];
}

/**
 * Arranges the files of the tree in the layout that the packages install.
 * @param {string} tree
 * @param {string} work
 */
function createPackageLayout(tree, work) {
  addServiceFiles(join(work, "grate"));
  sh(
    `root=$work/grate package=$work/grate/usr/lib/grate/package
    mkdir -p "$root"/usr/share/doc
    cp -alT "$tree" "$package"
    mv "$package"/share/* "$root/usr/share"; rmdir "$package/share"
    rm "$root/usr/share/man/man1/grate-sensor.1" "$package/README.md"
    gzip -9nf "$root"/usr/share/man/man1/*
    cp README.md "$package"
    cp LICENSE "$package/copyright"
    ln -s ../../lib/grate/package "$root/usr/share/doc/grate"
    for machine in x86_64 aarch64; do
      root=$work/$machine
      install -D "$tree/dist/sensor/grate-sensor-$machine" "$root/usr/sbin/grate-sensor"
      mkdir -p "$root"/usr/share/{doc/grate-sensor,man/man1}
      gzip -9n < "$tree/share/man/man1/grate-sensor.1" > "$root/usr/share/man/man1/grate-sensor.1.gz"
      cp docs/admin/node-sensor.md "$root/usr/share/doc/grate-sensor/README.md"
      cat LICENSE sensors/node/LICENSES.md > "$root/usr/share/doc/grate-sensor/copyright"
    done
    chmod -R go=u-w "$work"/{grate,x86_64,aarch64}`,
    { tree, work },
  );
}

checkMachine();
process.umask(0o022);
const formatCommitDate = (/** @type {string} */ format) =>
  sh(`TZ=UTC git log -1 --format=%cd --date=format-local:${format}`);
const version = getReleaseVersion(JSON.parse(read("package.json")).version, {
  tags: sh("git tag --points-at HEAD").split("\n"),
  isClean: sh("git status --porcelain") === "",
  time: formatCommitDate("%Y%m%d%H%M"),
});
const notes = generateReleaseNotes(read("CHANGELOG.md"), version);
const output = join(PROJECT, "release");
const work = mkdtempSync(join(tmpdir(), "grate-release-"));
try {
  const name = `grate-${version}-linux-x64`;
  const tree = join(work, name);
  sh('rm -rf "$output"; mkdir "$output"', { output });
  assembleReleaseTree(tree, version);
  writeManuals(tree, { version, date: formatCommitDate("%F") });
  const sbom = `${JSON.stringify(createBillOfMaterials(version, listComponents()), null, 2)}\n`;
  for (const file of [join(tree, "sbom.cdx.json"), join(output, `grate-${version}.cdx.json`)])
    writeFileSync(file, sbom);
  writeFileSync(join(output, "NOTES.md"), notes);
  sh('tar -czf "$output/$name.tar.gz" --sort=name --owner=0 --group=0 -C "$work" "$name"', { output, work, name });
  createPackageLayout(tree, work);
  for (const build of [buildDeb, buildRpm]) {
    build(GRATE, { root: join(work, "grate"), version, machine: "x86_64", output });
    for (const machine of /** @type {const} */ (["x86_64", "aarch64"])) {
      build(SENSOR, { root: join(work, machine), version, machine, output });
    }
  }
  process.stdout.write(
    `${sh('cd "$output"; sha256sum grate* NOTES.md > SHA256SUMS; du -h "$output"/*', { output })}\n`,
  );
} finally {
  rmSync(work, { recursive: true });
}
