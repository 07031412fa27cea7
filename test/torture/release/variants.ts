/** Builds additional versions of the release for upgrade and downgrade tests. */
import { join } from "node:path";
import { buildRpm, GRATE } from "../../../scripts/release/packages.mjs";
import { sh } from "../../../scripts/release/tools.mjs";

/**
 * Fills the directory with the release and a NAME.deb for each of these versions: old (0.0.1), failing (0.0.2, whose
 * collector exits immediately), next (9.0.0, also built as an .rpm), broken (9.0.1, whose collector never becomes
 * ready), and crashing and freezing (9.0.2 and 9.0.3, whose collectors do that after 20 s).
 */
export function makeVariants(folder: string): void {
  const buildVariant = (name: string, version: string, collector = ":") =>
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
  buildVariant("next", "9.0.0");
  buildVariant("broken", "9.0.1", "exec sleep infinity");
  buildVariant("crashing", "9.0.2", "(sleep 20; kill -KILL $$) & :");
  buildVariant("freezing", "9.0.3", "(sleep 20; kill -STOP $$) & :");
  buildVariant("old", "0.0.1");
  buildVariant("failing", "0.0.2", "exit 1");
  sh('rm -r "$folder/next/DEBIAN"', { folder });
  buildRpm(GRATE, { root: join(folder, "next"), version: "9.0.0", machine: "x86_64", output: folder });
}
