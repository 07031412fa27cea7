import type { ParsedSettings, Setting } from "../setting.js";

const USED_SETTINGS: ReadonlySet<string> = new Set([
  "gmetad_root",
  "rrds",
  "rrdcached_socket",
  "ganglia_ip",
  "ganglia_port",
  "case_sensitive_hostnames",
]);

/** The default value of gmetad_root in conf_default.php. Other settings are derived from it. */
const GMETAD_ROOT = "/var/lib/ganglia";

const ASSIGNMENT = /^\s*\$conf\[\s*['"](\w+)['"]\s*\]\s*=\s*/;
const OPERAND = /"([^"]*)"|'([^']*)'|\$conf\[\s*['"]?(\w+)['"]?\s*\]|(\d+|true|false)\b/iy;
const SEPARATOR = /\s*([.;])\s*/y;
const INTERPOLATION = /\$\{conf\[\s*['"]?(\w+)['"]?\s*\]\}|\{\$conf\[\s*['"]?(\w+)['"]?\s*\]\}|\$conf\[(\w+)\]/g;

/**
 * Parses ganglia-web's conf.php. The file is PHP code, but the settings used here are plain assignments to $conf that
 * consist of strings, numbers and earlier settings. Everything else applies only to the web frontend.
 */
export function parseConfPhp(text: string): ParsedSettings {
  const variables = new Map([["gmetad_root", GMETAD_ROOT]]);
  const settings: Setting[] = [];
  const invalidLines: number[] = [];
  let isComment = false;
  for (const [i, line] of text.split(/\r?\n/).entries()) {
    if (isComment || /^\s*\/\*/.test(line)) {
      isComment = !line.includes("*/");
      continue;
    }
    const [prefix = "", name = ""] = ASSIGNMENT.exec(line) ?? [];
    if (!USED_SETTINGS.has(name)) continue;
    const value = parseValue(line, prefix.length, variables);
    if (value === undefined) invalidLines.push(i + 1);
    else {
      variables.set(name, value);
      settings.push({ name, values: [value], line: i + 1, group: 0 });
    }
  }
  return { settings, includes: [], invalidLines };
}

/** Parses strings concatenated with dots, up to the semicolon. Returns undefined for any other expression. */
function parseValue(line: string, start: number, variables: ReadonlyMap<string, string>): string | undefined {
  let value = "";
  let at = start;
  for (;;) {
    OPERAND.lastIndex = at;
    const [match = "", double, single, name = "", plain] = OPERAND.exec(line) ?? [];
    const text = double === undefined ? (single ?? plain ?? variables.get(name)) : interpolate(double, variables);
    if (match === "" || text === undefined) return undefined;
    value += text;
    SEPARATOR.lastIndex = at + match.length;
    const separator = SEPARATOR.exec(line);
    if (separator === null) return undefined;
    if (separator[1] === ";") return value;
    at = SEPARATOR.lastIndex;
  }
}

function interpolate(text: string, variables: ReadonlyMap<string, string>): string | undefined {
  const interpolated = text.replace(INTERPOLATION, (match, ...names: (string | undefined)[]) => {
    const name = names.slice(0, 3).find((group) => group !== undefined) ?? "";
    return variables.get(name) ?? match;
  });
  return interpolated.includes("$") ? undefined : interpolated;
}
