/** Converts the state of a cluster's sources to attributes of its element, and back. */
import type { ClusterAnswer } from "../../model/hosts/liveness.js";
import type { Attributes } from "./document.js";
import type { XmlElement } from "./element.js";
import { formatRows, parseRows } from "./lists.js";
import { formatSeconds } from "./seconds.js";

export function answerAttributes({ answeredMs, silentSources, runningRows }: ClusterAnswer): Attributes {
  return {
    ANSWERED: answeredMs === undefined ? undefined : formatSeconds(answeredMs),
    // Source names contain no spaces.
    SILENT: silentSources?.join(" "),
    RUNNING: runningRows && formatRows([...runningRows].sort((a, b) => a - b)),
  };
}

/** @param rowCount of the cluster */
export function readAnswer(element: XmlElement, rowCount: number): ClusterAnswer {
  const silent = element.optional("SILENT");
  const running = element.optional("RUNNING");
  return {
    ...(element.optional("ANSWERED") !== undefined && { answeredMs: element.ms("ANSWERED") }),
    ...(silent !== undefined && { silentSources: silent.split(" ").filter((name) => name !== "") }),
    ...(running !== undefined && { runningRows: new Set(parseRows(running, rowCount)) }),
  };
}
