/** A query port with a generated current state, and everything else that a collector has except an archive. */
import { StatusReporter } from "../../collector/serve/control-port/status-reporter.js";
import { Documents } from "../../collector/serve/ganglia/documents.js";
import { GangliaAnswers } from "../../collector/serve/ganglia/responses.js";
import { createQueryServer } from "../../collector/serve/query-port/query-server.js";
import { ExtensionAnswers, type ExtensionOptions } from "../../collector/serve/query-port/request-router.js";
import { silentLogger } from "../../core/base/log.js";
import { NO_ALERTS } from "./alerts.js";
import { MadeCurrentState, madeHistory } from "./fake-current-state.js";
import { type MadeQuestions, madeQuestions } from "./fake-handlers.js";
import { madePickSite } from "./fake-lab.js";
import { memoryQueryPort, seriesUntil } from "./memory-query-port.js";
import { VirtualClock } from "./virtual-clock.js";

export const SERVER_NOW_MS = 1_795_291_200_000;

/** Series that can be queried by default. */
export const SERVER_SERIES = [
  seriesUntil(SERVER_NOW_MS, "load_one", { cluster: "khab", host: "node1" }, [1, 2, undefined, Number.NaN, 0.5]),
  seriesUntil(SERVER_NOW_MS, "load_one", { cluster: "khab", host: "node 2" }, [4, 4, 4, 4, Number.POSITIVE_INFINITY]),
  seriesUntil(SERVER_NOW_MS, "os_name", { cluster: "khab", host: "node1", value: "Linux" }, [1, 1]),
];

export type MadeExtension = Partial<ExtensionOptions> & MadeQuestions;

export function makeExtension({ history = madeHistory(), queries, site, ...options }: MadeExtension = {}) {
  const clock = new VirtualClock(SERVER_NOW_MS);
  const answering = { ...(site && { site }), history, queries: queries ?? memoryQueryPort(SERVER_SERIES, clock) };
  const current = new MadeCurrentState();
  const ganglia = new GangliaAnswers(current, { name: "grid", authority: "http://grid/" }, clock);
  const health = () => ({ ready: true, messages: [], counters: {} });
  const self = { version: "1.2.3", sources: () => [], health, families: () => [] };
  const extension = new ExtensionAnswers({
    current,
    questions: madeQuestions({ ...answering, clock, logger: options.logger ?? silentLogger }),
    pickSite: madePickSite(current),
    ganglia,
    alerts: NO_ALERTS,
    reporter: new StatusReporter(current, self, clock),
    clock,
    logger: silentLogger,
    ...options,
  });
  /** Answers a line without a socket. */
  const answer = async (line: string) => {
    const given = await extension.answer(line, new AbortController().signal);
    return { error: given.error, text: [...given.build()].join("") };
  };
  return { clock, current, ganglia, extension, answer };
}

/** The same, served on a port. */
export async function startExtensionServer(options: MadeExtension = {}) {
  const made = makeExtension(options);
  const server = createQueryServer({
    address: { host: "127.0.0.1", port: 0 },
    ganglia: made.ganglia,
    extension: made.extension,
    documents: new Documents(made.clock),
    clock: made.clock,
    logger: silentLogger,
  });
  await server.start();
  return { ...made, port: server.port, stop: () => server.stop() };
}
