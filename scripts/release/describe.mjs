/** Describes a release: its version, its notes and its components. */

/**
 * Returns the version of a build. Untagged builds sort before the upcoming release in both Debian and RPM version
 * order.
 * @param {string} version the version in package.json
 * @param {{ tags: readonly string[], isClean: boolean, time: string }} commit its time is formatted like 202612252130
 */
export function getReleaseVersion(version, { tags, isClean, time }) {
  if (!/^\d+\.\d+\.\d+$/.test(version)) throw new Error(`the version is ${version}, expected three numbers`);
  return isClean && tags.includes(`v${version}`) ? version : `${version}~${time}`;
}

/**
 * Generates the release notes from the version's section of the changelog.
 * @param {string} changelog
 * @param {string} version
 * @throws if the section is missing, or if the version is tagged but its section is marked "unreleased"
 */
export function generateReleaseNotes(changelog, version) {
  const [number, snapshot] = version.split("~");
  const section = changelog.split(/^## /m).find((text) => text.split(/\s/)[0] === number) ?? "";
  const [heading = "", ...changes] = section.split("\n");
  if (heading === "" || (snapshot === undefined && heading.includes("unreleased"))) {
    throw new Error(`CHANGELOG.md needs a section "## ${number} (DATE)"`);
  }
  return `# Grate ${version}

Each file is self-contained and can be installed without network access.

| to | run |
|---|---|
| install or upgrade on Debian or Ubuntu | \`apt install ./grate_${version}_amd64.deb\` |
| install or upgrade on RHEL, Rocky or Alma | \`dnf install ./grate-${version}-1.x86_64.rpm\` |
| try it without root | \`tar xf grate-${version}-linux-x64.tar.gz\`, then \`./grate start\` in that directory |
| downgrade | \`apt install --allow-downgrades ./grate_OLD.deb\` or \`dnf downgrade ./grate-OLD.rpm\` |
| verify the files | \`sha256sum --check --ignore-missing SHA256SUMS\` |

The \`grate-sensor\` packages are for compute nodes.

## Changes

${changes.join("\n").trim()}
`;
}

/** @typedef {{ name: string, version: string, license: string, purl?: string }} Component */

/**
 * Describes an npm package as a component, with its package URL.
 * @param {{ name: string, version: string, license: string }} manifest
 * @returns {Component}
 */
export function toNpmComponent({ name, version, license }) {
  return { name, version, license, purl: `pkg:npm/${name.replace("@", "%40")}@${version}` };
}

/**
 * Lists the packages that Vite has bundled.
 * @param {string} licenses the text of a LICENSES.md written by Vite
 * @returns {Component[]}
 */
export function listBundledComponents(licenses) {
  return [...licenses.matchAll(/^## (\S+) - (\d\S*)(?: \((.+)\))?$/gm)].map(
    ([, name = "", version = "", license = ""]) => toNpmComponent({ name, version, license }),
  );
}

/**
 * Creates a CycloneDX bill of materials.
 * @param {string} version
 * @param {readonly Component[]} components
 * @throws if a component declares no licence
 */
export function createBillOfMaterials(version, components) {
  const unique = new Map(components.map((component) => [`${component.name} ${component.version}`, component]));
  /** @param {Component} component */
  const toEntry = ({ license, ...others }, type = "library") => {
    if (!license) throw new Error(`${others.name} declares no licence`);
    return { type, ...others, licenses: [{ expression: license }] };
  };
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: toEntry({ name: "grate", version, license: "MIT" }, "application") },
    components: [...unique.values()].map((component) => toEntry(component)),
  };
}
