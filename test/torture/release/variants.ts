/** Other versions of the release in release, to upgrade from and to. */
import { join } from "node:path";
import { buildRpm, GRATE } from "../../../scripts/release/packages.mjs";
import { sh } from "../../../scripts/release/tools.mjs";

/**
 * Fills the folder with the release, and with NAME.deb of these versions: old (0.0.1), failing (0.0.2, whose collector exits at
 * once), next (9.0.0, also as an .rpm) and broken (9.0.1, whose collector never becomes ready).
 */
export function makeVariants(folder: string): void {
  const variant = (name: string, version: string, collector = ":") =>
    sh(
      `root=$folder/${name}
      cp -al "$folder/unpacked" "$root"
      sed -i 's/^Version: .*/Version: ${version}/' "$root/DEBIAN/control"
      cd "$root/usr/lib/grate/package"
      sed -i 's/"version":"[^"]*"/"version":"${version}"/' package.json
      sed -i '$i [ "$1" != collector ] || { ${collector}; }' grate
      dpkg-deb -Znone --build "$root" "$root.deb"`,
      { folder },
    );
  sh('chmod 755 "$folder"; cp release/* "$folder"; dpkg-deb -R "$folder"/grate_*.deb "$folder/unpacked"', {
    folder,
  });
  variant("next", "9.0.0");
  variant("broken", "9.0.1", "exec sleep infinity");
  variant("old", "0.0.1");
  variant("failing", "0.0.2", "exit 1");
  sh('rm -r "$folder/next/DEBIAN"', { folder });
  buildRpm(GRATE, { root: join(folder, "next"), version: "9.0.0", machine: "x86_64", output: folder });
}
