/** Describes a release: its version, its notes and its components. */

/**
 * Builds that are not tagged sort before the release that they lead to, in Debian's order as in RPM's.
 * @param {string} version of package.json
 * @param {{ tags: readonly string[], isClean: boolean, time: string }} commit the time as in 202612252130
 */
export function releaseVersion(version, { tags, isClean, time }) {
  if (!/^\d+\.\d+\.\d+$/.test(version)) throw new Error(`the version is ${version}, expected three numbers`);
  return isClean && tags.includes(`v${version}`) ? version : `${version}~${time}`;
}

/** @param {string} changelog @param {string} version @throws if its section is missing, or a tagged one is "unreleased" */
export function releaseNotes(changelog, version) {
  const [number, snapshot] = version.split("~");
  const section = changelog.split(/^## /m).find((text) => text.split(/\s/)[0] === number) ?? "";
  const [heading = "", ...changes] = section.split("\n");
  if (heading === "" || (snapshot === undefined && heading.includes("unreleased"))) {
    throw new Error(`CHANGELOG.md needs a section "## ${number} (DATE)"`);
  }
  return `# Grate ${version}

Each file is complete: installing it needs no network.

| to | run |
|---|---|
| install or upgrade on Debian or Ubuntu | \`apt install ./grate_${version}_amd64.deb\` |
| install or upgrade on RHEL, Rocky or Alma | \`dnf install ./grate-${version}-1.x86_64.rpm\` |
| try it without root | \`tar xf grate-${version}-linux-x64.tar.gz\`, then \`./grate start\` in that folder |
| go back | \`apt install --allow-downgrades ./grate_OLD.deb\` or \`dnf downgrade ./grate-OLD.rpm\` |
| verify the files | \`sha256sum --check --ignore-missing SHA256SUMS\` |

The \`grate-sensor\` packages are for compute nodes.

## Changes

${changes.join("\n").trim()}
`;
}

/** @typedef {{ name: string, version: string, license: string, purl?: string }} Component */

/** @param {{ name: string, version: string, license: string }} manifest @returns {Component} */
export function npmComponent({ name, version, license }) {
  return { name, version, license, purl: `pkg:npm/${name.replace("@", "%40")}@${version}` };
}

/** @param {string} licenses a LICENSES.md of Vite, which lists what it has bundled @returns {Component[]} */
export function bundledComponents(licenses) {
  return [...licenses.matchAll(/^## (\S+) - (\d\S*)(?: \((.+)\))?$/gm)].map(
    ([, name = "", version = "", license = ""]) => npmComponent({ name, version, license }),
  );
}

/** @param {string} version @param {readonly Component[]} components @returns CycloneDX @throws for an unknown licence */
export function billOfMaterials(version, components) {
  const unique = new Map(components.map((component) => [`${component.name} ${component.version}`, component]));
  /** @param {Component} component */
  const described = ({ license, ...others }, type = "library") => {
    if (!license) throw new Error(`${others.name} declares no licence`);
    return { type, ...others, licenses: [{ expression: license }] };
  };
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: described({ name: "grate", version, license: "MIT" }, "application") },
    components: [...unique.values()].map((component) => described(component)),
  };
}
