/** gmetad.conf and gmond.conf are in the same directory, and each parser accepts parts of the other file. */
import type { ParseSettings } from "../setting.js";
import { parseGmetadConf } from "./parse-gmetad-conf.js";
import { parseGmondConf } from "./parse-gmond-conf.js";

const PROGRAMS = [
  { name: "gmetad", parse: parseGmetadConf, own: /^data_source$/ },
  { name: "gmond", parse: parseGmondConf, own: /^(?:globals|cluster|(?:udp_send|udp_recv|tcp_accept)_channel)\./ },
];

/** @returns why the text is not for this parser; undefined if it may be */
export function mixUpOf(text: string, parse: ParseSettings): string | undefined {
  const expected = PROGRAMS.find((program) => program.parse === parse);
  const found = PROGRAMS.find((program) => program.parse(text).settings.some(({ name }) => program.own.test(name)));
  if (expected === undefined || found === undefined || found === expected) return undefined;
  return `it is the configuration of ${found.name}, expected that of ${expected.name}`;
}
