/** Converts the state of a cluster's sources to and from attributes of its element. */
import type { ClusterReachability } from "../../model/hosts/liveness.js";
import type { Attributes } from "./document.js";
import type { XmlElement } from "./element.js";
import { formatRows, parseRows } from "./lists.js";
import { formatSeconds } from "./seconds.js";

/** Returns the ANSWERED, SILENT and RUNNING attributes of a CLUSTER element. */
export function toSourceStateAttributes({ answeredMs, silentSources, runningRows }: ClusterReachability): Attributes {
  return {
    ANSWERED: answeredMs === undefined ? undefined : formatSeconds(answeredMs),
    // Source names contain no spaces.
    SILENT: silentSources?.join(" "),
    RUNNING: runningRows && formatRows([...runningRows].sort((a, b) => a - b)),
  };
}

/**
 * Parses the ANSWERED, SILENT and RUNNING attributes of a CLUSTER element.
 * @param rowCount number of rows in the cluster
 */
export function readSourceState(element: XmlElement, rowCount: number): ClusterReachability {
  const silent = element.optional("SILENT");
  const running = element.optional("RUNNING");
  return {
    ...(element.optional("ANSWERED") !== undefined && { answeredMs: element.ms("ANSWERED") }),
    ...(silent !== undefined && { silentSources: silent.split(" ").filter((name) => name !== "") }),
    ...(running !== undefined && { runningRows: new Set(parseRows(running, rowCount)) }),
  };
}
