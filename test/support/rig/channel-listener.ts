/** Runs our listener in a separate process. */
import { fileURLToPath } from "node:url";
import { afterAll } from "vitest";
import { sourcesSchema } from "../../../sensors/config.js";
import { compile } from "../../storage/support/compiled.js";
import { type InteractiveProcess, startInteractiveProcess } from "./interactive-process.js";

const SCRIPT = "test/support/rig/channel-ours.ts";
const compiled = await compile(SCRIPT);
afterAll(() => compiled.remove());

/** The listener's counters; see channel-ours.ts. */
export interface ListenerReport {
  readonly packets: number;
  readonly malformed: number;
  readonly dropped: number;
  readonly heldForName: number;
  readonly heldForMetadata: number;
  readonly requested: number;
  readonly hosts: readonly string[];
  readonly metrics: readonly string[];
}

/**
 * Returns the Node arguments that start the listener.
 * @param source an entry of `sources:` without its name and type
 */
export function buildListenerArguments(source: Readonly<Record<string, unknown>>): string[] {
  const [config] = sourcesSchema.parse([{ name: "live", type: "ganglia-udp", ...source }]);
  return [fileURLToPath(compiled.url(SCRIPT)), JSON.stringify(config)];
}

/** Starts the listener for a source inside the namespace. */
export function startListener(source: Readonly<Record<string, unknown>>, namespace: string): InteractiveProcess {
  return startInteractiveProcess(process.execPath, buildListenerArguments(source), namespace);
}

/** Requests the listener's current counters. */
export async function readListenerReport(listener: InteractiveProcess): Promise<ListenerReport> {
  return JSON.parse(await listener.request("tell", "report")) as ListenerReport;
}
