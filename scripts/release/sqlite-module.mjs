import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ensureCached, ensureDebianRoot, ensureRuntime, PROJECT, RUNTIME, sh } from "./tools.mjs";

/**
 * Compiles better-sqlite3 for the bundled runtime. The build runs in Debian 11, whose glibc 2.31 is the oldest version
 * that releases support. The result is cached.
 * @returns {string} the path of better_sqlite3.node
 */
export function buildSqliteModule() {
  const { version } = JSON.parse(readFileSync(join(PROJECT, "node_modules/better-sqlite3/package.json"), "utf8"));
  const directory = ensureCached(`better-sqlite3-${version}-node-${RUNTIME.version}`, (output) =>
    sh(
      `work=$root/tmp/sqlite
      rm -rf "$work"; mkdir -p "$work/module"
      cp -r node_modules/better-sqlite3/{binding.gyp,deps,src} "$work/module"
      cp -r "$runtime" "$work/runtime"
      # The copy of node-gyp that comes with npm, with its dependencies.
      cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/../node_modules" "$work"
      unshare --mount --net --pid --fork --mount-proc --root="$root" --wd=/tmp/sqlite/module \\
        env -i PATH=/tmp/sqlite/runtime/bin:/usr/bin:/bin \\
        node ../node_modules/node-gyp/bin/node-gyp.js rebuild --release --nodedir=/tmp/sqlite/runtime --loglevel=error
      strip -o "$output/better_sqlite3.node" "$work/module/build/Release/better_sqlite3.node"
      rm -rf "$work"`,
      { output, runtime: ensureRuntime(), root: ensureDebianRoot("bullseye", ["g++", "make", "python3"]) },
    ),
  );
  return join(directory, "better_sqlite3.node");
}
