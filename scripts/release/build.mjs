/** `npm run release`: writes all files of a release to release/. docs/internals/releases.md describes them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { billOfMaterials, bundledComponents, npmComponent, releaseNotes, releaseVersion } from "./describe.mjs";
import { bashCompletion, commandsOf, manPage } from "./manuals.mjs";
import { buildDeb, buildRpm, GRATE, SENSOR } from "./packages.mjs";
import { sqliteModule } from "./sqlite-module.mjs";
import { PROJECT, RUNTIME, runtime, sh } from "./tools.mjs";

/** Programs that are needed, with their Debian packages. */
const TOOLS = {
  debootstrap: "debootstrap",
  rpmbuild: "rpm",
  "musl-gcc": "musl-tools",
  "aarch64-linux-gnu-gcc": "gcc-aarch64-linux-gnu",
};

/** Packages that are not bundled, because they contain or load compiled code. */
const MODULES = ["better-sqlite3", "bindings", "file-uri-to-path", "@resvg/resvg-js", "@resvg/resvg-js-linux-x64-gnu"];

/** @param {string[]} path from the project's folder */
const read = (...path) => readFileSync(join(PROJECT, ...path), "utf8");

function checkMachine() {
  const missing = Object.entries(TOOLS).flatMap(([program, name]) => (sh(`command -v ${program} || true`) ? [] : name));
  if (process.arch === "x64" && process.getuid?.() === 0 && missing.length === 0) return;
  const hint = missing.length === 0 ? "" : `: apt install ${missing.join(" ")}`;
  process.stderr.write(`A release is built by root on x86-64 Debian 12 or later${hint}\n`);
  process.exit(1);
}

/** Copies what Grate needs to run, and its documents. @param {string} tree @param {string} version */
function assemble(tree, version) {
  sh(
    `npm run --silent build
    mkdir -p "$tree"/{dist,runtime,share/man/man1,share/bash-completion/completions}
    cp -r dist/{cli,viewer} "$tree/dist"
    node sensors/node/build.mjs --all "$tree/dist/sensor"
    git ls-files -z '*.md' LICENSE deploy docs ':!test' ':!scripts/release/tarball' | xargs -0 cp --parents -t "$tree"
    cp scripts/release/tarball/* "$tree"
    cp "$runtime"/{bin/node,LICENSE} "$tree/runtime"
    tar -c --exclude={build,deps,src} ${MODULES.map((name) => `node_modules/${name}`).join(" ")} | tar -xC "$tree" --no-same-owner
    install -D "$sqlite" "$tree/node_modules/better-sqlite3/build/Release/better_sqlite3.node"
    chmod -R u+w,go=u-w "$tree"`,
    { tree, runtime: runtime(), sqlite: sqliteModule() },
  );
  writeFileSync(join(tree, "package.json"), `${JSON.stringify({ version, type: "module" })}\n`);
}

/** @param {string} tree @param {{ version: string, date: string }} release */
function writeManuals(tree, release) {
  const helpOf = (/** @type {string} */ command) => sh(`"$tree"/${command} --help`, { tree });
  const help = helpOf("grate");
  const commands = commandsOf(help).map((command) => ({ ...command, help: helpOf(`grate ${command.name}`) }));
  const pages = commands.map((command) => ({ ...command, name: `grate-${command.name}`, seeAlso: ["grate"] }));
  // "grate sensor" must leave its name to the program of the nodes, whose package may be installed too.
  for (const page of pages) if (page.name === SENSOR.name) page.name = "grate-sensor-command";
  const sensor = ["", "install"].map((command) => helpOf(`dist/sensor/grate-sensor-x86_64 ${command}`)).join("\n\n");
  for (const page of [
    { name: GRATE.name, summary: GRATE.summary, help, seeAlso: pages.map(({ name }) => name) },
    { name: SENSOR.name, summary: SENSOR.summary, help: sensor, seeAlso: ["grate"] },
    ...pages,
  ]) {
    writeFileSync(join(tree, `share/man/man1/${page.name}.1`), manPage(page, release));
  }
  const completion = bashCompletion(new Map(commands.map(({ name, help }) => [name, help])));
  writeFileSync(join(tree, "share/bash-completion/completions/grate"), completion);
}

function components() {
  const sqlite = /#define SQLITE_VERSION +"(.+)"/.exec(read("node_modules/better-sqlite3/deps/sqlite3/sqlite3.h"));
  const musl = sh("dpkg-query -W -f '$''{source:Upstream-Version}' musl-dev");
  return [
    { name: "node", version: RUNTIME.version, license: "MIT", purl: `pkg:generic/node@${RUNTIME.version}` },
    { name: "sqlite", version: sqlite?.[1] ?? "", license: "blessing", purl: `pkg:generic/sqlite@${sqlite?.[1]}` },
    { name: "musl", version: musl, license: "MIT", purl: `pkg:generic/musl@${musl}` },
    { name: "Open Sans", version: "1.10", license: "Apache-2.0" },
    ...MODULES.map((name) => npmComponent(JSON.parse(read("node_modules", name, "package.json")))),
    ...["cli", "viewer/public"].flatMap((folder) => bundledComponents(read("dist", folder, "LICENSES.md"))),
  ];
}

/** Arranges the files of the tree as the packages install them. @param {string} tree @param {string} work */
function layOut(tree, work) {
  sh(
    `root=$work/grate package=$work/grate/usr/lib/grate/package
    mkdir -p "$package/systemd" "$root"/usr/share/doc
    cp -alT "$tree" "$package"
    mv "$package"/share/* "$root/usr/share"; rmdir "$package/share"
    rm "$root/usr/share/man/man1/grate-sensor.1" "$package/README.md"
    gzip -9nf "$root"/usr/share/man/man1/*
    cp README.md scripts/release/package/{activate,remove,standalone.yaml,token-file.conf} "$package"
    cp LICENSE "$package/copyright"
    install -D scripts/release/package/grate "$root/usr/bin/grate"
    ln -s ../../lib/grate/package "$root/usr/share/doc/grate"
    cp deploy/grate-*.s* "$package/systemd"
    sed -i 's|/usr/local/bin/grate|/usr/bin/grate|; s|/opt/grate/|/usr/share/doc/grate/|' "$package"/systemd/*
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
const committed = (/** @type {string} */ format) => sh(`TZ=UTC git log -1 --format=%cd --date=format-local:${format}`);
const version = releaseVersion(JSON.parse(read("package.json")).version, {
  tags: sh("git tag --points-at HEAD").split("\n"),
  isClean: sh("git status --porcelain") === "",
  time: committed("%Y%m%d%H%M"),
});
const notes = releaseNotes(read("CHANGELOG.md"), version);
const output = join(PROJECT, "release");
const work = mkdtempSync(join(tmpdir(), "grate-release-"));
try {
  const name = `grate-${version}-linux-x64`;
  const tree = join(work, name);
  sh('rm -rf "$output"; mkdir "$output"', { output });
  assemble(tree, version);
  writeManuals(tree, { version, date: committed("%F") });
  const bill = `${JSON.stringify(billOfMaterials(version, components()), null, 2)}\n`;
  for (const file of [join(tree, "sbom.cdx.json"), join(output, `grate-${version}.cdx.json`)])
    writeFileSync(file, bill);
  writeFileSync(join(output, "NOTES.md"), notes);
  sh('tar -czf "$output/$name.tar.gz" --sort=name --owner=0 --group=0 -C "$work" "$name"', { output, work, name });
  layOut(tree, work);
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
