/** Packages a directory tree as a .deb and an .rpm. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sh } from "./tools.mjs";

/**
 * @typedef {object} Package
 * @property {string} name
 * @property {string} summary
 * @property {string} description one line
 * @property {{ deb?: string, rpm?: string }} requires
 * @property {readonly string[]} owns paths for RPM; directories include their contents
 * @property {{ installed: string, removing: string, purged: string }} scripts for sh; RPM has no purge
 */

/** @type {Package} */
export const GRATE = {
  name: "grate",
  summary: "Cluster monitoring on top of Ganglia or standalone",
  description: "Alerts, history and web pages for HPC clusters. Includes its own Node.js.",
  requires: {
    deb: "libc6 (>= 2.31), libstdc++6 (>= 10), libgcc-s1, passwd",
    rpm: "glibc >= 2.31, libstdc++ >= 10, libgcc, shadow-utils, coreutils, grep, sed",
  },
  owns: ["/usr/lib/grate", "/usr/bin/grate", "/usr/share/bash-completion/completions/grate"],
  scripts: {
    // After a failure, every later run of apt calls this script again, until it succeeds.
    installed: "/usr/lib/grate/package/activate --once",
    removing: "/usr/lib/grate/package/remove",
    // Keep these files if Grate is also installed from source, because that installation uses them too.
    purged: `if ! grep -qs '^ExecStart=/usr/local/' /etc/systemd/system/grate-collector.service; then
  rm -rf /var/lib/private/grate /var/lib/grate /var/lib/grate-check.json /etc/grate/grate.yaml
  rmdir /etc/grate 2> /dev/null || true
fi`,
  },
};

/** The package of the node sensor, which writes its own systemd units. @type {Package} */
export const SENSOR = {
  name: "grate-sensor",
  summary: "Compute node metrics agent for Grate or Ganglia",
  description: "A small, statically linked replacement for gmond.",
  requires: {},
  owns: ["/usr/sbin/grate-sensor"],
  scripts: {
    // An unresponsive collector is reported, but does not fail the installation.
    installed: `if [ ! -e /etc/grate/sensor.conf ]; then echo "To start the sensor, specify your collectors: grate-sensor install head1 head2"
elif [ -d /run/systemd/system ]; then /usr/sbin/grate-sensor install || true
else /usr/sbin/grate-sensor install --root /
fi`,
    // Back up sensor.conf first, because `grate-sensor uninstall` removes the settings that the sensor generated.
    removing: `[ ! -e /etc/grate/sensor.conf ] || cp -p /etc/grate/sensor.conf /etc/grate/sensor.conf.kept
[ ! -e /usr/sbin/grate-sensor ] || /usr/sbin/grate-sensor uninstall > /dev/null
[ ! -e /etc/grate/sensor.conf.kept ] || mv /etc/grate/sensor.conf.kept /etc/grate/sensor.conf`,
    purged: "rm -f /etc/grate/sensor.conf\nrmdir /etc/grate 2> /dev/null || true",
  },
};

/**
 * Adds the units, the `grate` command and the scripts that manage them to the tree of the package.
 * @param {string} root
 */
export function addServiceFiles(root) {
  sh(
    `package=$root/usr/lib/grate/package
    mkdir -p "$package/systemd"
    cp scripts/release/package/{activate,remove,standalone.yaml,token-file.conf} "$package"
    install -D scripts/release/package/grate "$root/usr/bin/grate"
    cp deploy/grate-*.{service,socket,timer} "$package/systemd"
    sed -i 's|/usr/local/bin/grate|/usr/bin/grate|; s|/opt/grate/|/usr/share/doc/grate/|' "$package"/systemd/*`,
    { root },
  );
}

/** @typedef {{ root: string, version: string, machine: "x86_64" | "aarch64", output: string }} Build */

/**
 * Builds a .deb from the tree at `root`, and writes it to the directory `output`.
 * @param {Package} package_
 * @param {Build} build
 */
export function buildDeb({ name, summary, description, requires, scripts }, { root, version, machine, output }) {
  const architecture = machine === "x86_64" ? "amd64" : "arm64";
  const fields = {
    Package: name,
    Version: version,
    Architecture: architecture,
    Maintainer: "The Grate developers <root@localhost>",
    "Installed-Size": sh('du -sk "$root" | cut -f1', { root }),
    ...(requires.deb && { Depends: requires.deb }),
    Section: "admin",
    Priority: "optional",
    Description: `${summary}\n ${description}`,
  };
  const controlDir = join(root, "DEBIAN");
  mkdirSync(controlDir);
  const lines = Object.entries(fields).map(([key, value]) => `${key}: ${value}\n`);
  writeFileSync(join(controlDir, "control"), lines.join(""));
  for (const [file, action, script] of [
    ["postinst", "configure", scripts.installed],
    ["prerm", "remove", scripts.removing],
    ["postrm", "purge", scripts.purged],
  ]) {
    writeFileSync(`${controlDir}/${file}`, `#!/bin/sh\nset -e\n[ "$1" = ${action} ] || exit 0\n${script}\n`, {
      mode: 0o755,
    });
  }
  const file = join(output, `${name}_${version}_${architecture}.deb`);
  // Debian 11's dpkg cannot read zstd, and xz takes minutes.
  sh('dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$file"', { root, file });
  rmSync(controlDir, { recursive: true });
}

/**
 * Builds an .rpm from the tree at `root`, and writes it to the directory `output`.
 * @param {Package} package_
 * @param {Build} build
 */
export function buildRpm({ name, summary, description, requires, owns, scripts }, { root, version, machine, output }) {
  // The install script runs in %posttrans, because %post runs before the previous version's files are removed.
  const spec = `%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio
%global _rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm
Name: ${name}
Version: ${version}
Release: 1
Summary: ${summary}
License: MIT
AutoReqProv: no
${requires.rpm ? `Requires: ${requires.rpm}` : ""}
%description
${description}
%install
cp -alT "${root}" %{buildroot}
%posttrans
set -e
${scripts.installed.replaceAll("%", "%%")}
%preun
set -e
[ "$1" = 0 ] || exit 0
${scripts.removing.replaceAll("%", "%%")}
%files
${[...owns, `/usr/share/doc/${name}`, "/usr/share/man/man1/*"].join("\n")}
`;
  writeFileSync(`${root}.spec`, spec);
  sh(`rpmbuild -bb --quiet --target ${machine}-linux -D "_topdir $root.rpm" -D "_rpmdir $output" "$root.spec"`, {
    root,
    output,
  });
}
