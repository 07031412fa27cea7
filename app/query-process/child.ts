/**
 * The query process, started by parent.ts. It holds only copies of data, so it can be killed at any time. Importing
 * this file has no side effects; executing it starts the process.
 */
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { CollectorConfig } from "../../collector/config.js";
import { type QueryContext, Replica, type ReplicaOptions } from "../../collector/serve/query-port/replica.js";
import type { DataRequest } from "../../collector/serve/query-port/series-handlers.js";
import { systemClock } from "../../core/base/clock.js";
import { reportCrashesToJournal } from "../../core/base/journal.js";
import { createLogger } from "../../core/base/log.js";
import type { LogLevel } from "../../core/base/log-levels.js";
import type { ErrorCode } from "../../core/wire/query-port/index.js";
import type { StorageConfig } from "../../storage/config.js";
import { openReader } from "../../storage/open-reader.js";

export interface QuerySettings extends Pick<ReplicaOptions, "instance" | "lastReplayed"> {
  readonly config: Pick<CollectorConfig, "labels" | "limits" | "window-memory">;
  readonly stateDir: string;
  readonly storage: StorageConfig;
  readonly logLevel: LogLevel;
}

export type QueryMessage =
  /** Initial settings. This message is always sent first. */
  | { readonly kind: "settings"; readonly settings: QuerySettings }
  /** A record from a FrameFeed. */
  | { readonly kind: "record"; readonly type: number; readonly payload: Uint8Array }
  | ({ readonly kind: "context" } & QueryContext)
  | { readonly kind: "request"; readonly id: number; readonly request: DataRequest; readonly client: string }
  | { readonly kind: "cancel"; readonly id: number };

/**
 * One chunk of a response. Responses are split because receiving a long response all at once would block the collector.
 */
export interface ResponsePart {
  /** The request ID. */
  readonly id: number;
  readonly text: string;
  /** Marks the last part of a response; absent in all other parts. */
  readonly end?: { readonly error: ErrorCode | undefined };
}

/** A storage warning to show on the status page. */
export interface StoreWarning {
  readonly warning: string;
}

/** Size of a response part in characters. The collector takes about a millisecond to receive one part. */
const PART_CHARS = 2 ** 20;

async function serve(settings: QuerySettings): Promise<(message: QueryMessage) => void> {
  const logger = createLogger("queries", settings.logLevel);
  const { stateDir, storage: config } = settings;
  const warn = (warning: string) => {
    logger.warn(warning);
    process.send?.({ warning } satisfies StoreWarning);
  };
  const log = { info: (text: string) => logger.info(text), warn };
  const archive = await openReader({ stateDir, config, clock: systemClock, log });
  const replica = new Replica({ ...settings, archive, clock: systemClock, logger });
  const pending = new Map<number, AbortController>();

  const handleRequest = async ({ id, request, client }: Extract<QueryMessage, { kind: "request" }>) => {
    const controller = new AbortController();
    pending.set(id, controller);
    const { error, build } = await replica.dataRequests.handle(request, controller.signal, client);
    pending.delete(id);
    const send = (part: ResponsePart) => process.send?.(part);
    let text = "";
    for (const chunk of build()) {
      text += chunk;
      if (text.length < PART_CHARS) continue;
      send({ id, text });
      text = "";
    }
    send({ id, text, end: { error } });
  };

  return (message) => {
    if (message.kind === "request") void handleRequest(message);
    else if (message.kind === "cancel") pending.get(message.id)?.abort();
    else if (message.kind === "context") replica.setContext(message);
    else if (message.kind === "record") replica.apply(message.type, message.payload);
  };
}

/** Makes this process the OOM killer's first choice, because it holds only copies of data. */
function raiseOomScore(): void {
  try {
    writeFileSync("/proc/self/oom_score_adj", "1000");
  } catch {
    // This file exists only on Linux.
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  reportCrashesToJournal();
  raiseOomScore();
  // Ignore these signals, which systemd and terminals send to all processes at once. The collector kills this process
  // when it is no longer needed.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
  process.on("disconnect", () => process.exit());
  let server: ReturnType<typeof serve>;
  process.on("message", async (message: QueryMessage) => {
    if (message.kind === "settings") server = serve(message.settings);
    (await server)(message);
  });
}
