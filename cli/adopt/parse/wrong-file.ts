/**
 * Detects when gmond.conf is given instead of gmetad.conf, or vice versa. The files are in the same directory, and each
 * parser accepts parts of the other file.
 */
import type { ParseSettings } from "../setting.js";
import { parseGmetadConf } from "./parse-gmetad-conf.js";
import { parseGmondConf } from "./parse-gmond-conf.js";

const PROGRAMS = [
  { name: "gmetad", parse: parseGmetadConf, signature: /^data_source$/ },
  {
    name: "gmond",
    parse: parseGmondConf,
    signature: /^(?:globals|cluster|(?:udp_send|udp_recv|tcp_accept)_channel)\./,
  },
];

/**
 * Checks whether the text is the other daemon's configuration. Returns an explanation if so, or undefined if the text
 * may be valid for this parser.
 */
export function detectWrongFile(text: string, parse: ParseSettings): string | undefined {
  const expected = PROGRAMS.find((program) => program.parse === parse);
  const actual = PROGRAMS.find((program) =>
    program.parse(text).settings.some(({ name }) => program.signature.test(name)),
  );
  if (expected === undefined || actual === undefined || actual === expected) return undefined;
  return `it is a ${actual.name} configuration, not a ${expected.name} configuration`;
}
