/** Other versions of the release in release, to upgrade from and to. */
import { join } from "node:path";
import { buildRpm, GRATE } from "../../../scripts/release/packages.mjs";
import { cached, sh } from "../../../scripts/release/tools.mjs";

/** The last commit that wrote version 2 of the frame log. */
const OLDER_FORMAT = "44765416^";

function olderBuild(): string {
  return cached("grate-with-frame-log-2", (folder) =>
    sh(
      `git archive ${OLDER_FORMAT} | tar -xC "$folder"
      cd "$folder"
      npm ci --ignore-scripts --no-audit --no-fund
      npx vite build -c vite.program.config.ts --logLevel warn
      rm -rf node_modules`,
      { folder },
    ),
  );
}

/**
 * Fills the folder with the release, and with NAME.deb of these versions: old (0.0.1, whose collector is an older build), next
 * (9.0.0, also as an .rpm) and broken (9.0.1, whose collector never becomes ready).
 */
export function makeVariants(folder: string): void {
  const variant = (name: string, version: string, collector = ":", more = "") =>
    sh(
      `root=$folder/${name}
      cp -al "$folder/unpacked" "$root"
      sed -i 's/^Version: .*/Version: ${version}/' "$root/DEBIAN/control"
      cd "$root/usr/lib/grate/package"
      sed -i 's/"version":"[^"]*"/"version":"${version}"/' package.json
      sed -i '$i [ "$1" != collector ] || { ${collector}; }' grate
      ${more}
      dpkg-deb -Znone --build "$root" "$root.deb"`,
      { folder, older: olderBuild() },
    );
  sh('chmod 755 "$folder"; cp release/* "$folder"; dpkg-deb -R "$folder"/grate_*.deb "$folder/unpacked"', {
    folder,
  });
  variant("next", "9.0.0");
  variant("broken", "9.0.1", "exec sleep infinity");
  variant(
    "old",
    "0.0.1",
    // That build had no token for the viewer.
    '(umask 077; printf %032d 0 > /var/lib/grate/viewer.token); exec "$here/runtime/node" "$here/older/dist/cli/grate.js" "$@"',
    'mkdir older; cp -r "$older/dist" package.json older',
  );
  sh('rm -r "$folder/next/DEBIAN"', { folder });
  buildRpm(GRATE, { root: join(folder, "next"), version: "9.0.0", machine: "x86_64", output: folder });
}
