/**
 * `npm run torture -- node`: runs `npm test -- --all` with the same arguments on the Node.js version that releases ship
 * with. It runs in a copy of this tree, because the SQLite module is built for a single version of Node.js.
 */
import { spawnSync } from "node:child_process";
import { homedir } from "node:os";
import { join } from "node:path";
import { ensureRuntime, RUNTIME } from "./tools.mjs";

const SCRIPT = `
mkdir -p "$copy"
find "$copy" -mindepth 1 -maxdepth 1 ! -name node_modules -exec rm -rf {} +
git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -xC "$copy"
cd "$copy"
git init --quiet
echo "Node.js $(node --version) in $copy"
if cmp -s package-lock.json node_modules/.installed; then npm run --silent build
else npm ci --no-audit --no-fund; cp package-lock.json node_modules/.installed
fi
exec npm test -- --all "$@"`;

const runtimeDir = ensureRuntime();
// The copy is not placed in ~/.cache, because Biome skips type-aware rules under a directory with that name.
const copy = join(homedir(), ".local/share/grate-release", `tests-on-node-${RUNTIME.version}`);
const env = { ...process.env, copy, PATH: `${runtimeDir}/bin:${process.env["PATH"]}`, npm_config_nodedir: runtimeDir };
const args = ["-euo", "pipefail", "-c", SCRIPT, "test-node", ...process.argv.slice(2)];
process.exitCode = spawnSync("bash", args, { env, stdio: "inherit" }).status ?? 1;
