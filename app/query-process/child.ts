/**
 * The query process, started by parent.ts. It holds only copies and can be killed at any time.
 * Importing this file has no effect; running it starts the process.
 */
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { CollectorConfig } from "../../collector/config.js";
import { type QueryContext, Replica, type ReplicaOptions } from "../../collector/serve/query-port/replica.js";
import type { Question } from "../../collector/serve/query-port/series-handlers.js";
import { systemClock } from "../../core/base/clock.js";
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
  /** Always the first message. */
  | { readonly kind: "settings"; readonly settings: QuerySettings }
  /** Of a FrameFeed. */
  | { readonly kind: "record"; readonly type: number; readonly payload: Uint8Array }
  | ({ readonly kind: "context" } & QueryContext)
  | { readonly kind: "question"; readonly id: number; readonly question: Question; readonly asker: string }
  | { readonly kind: "cancel"; readonly id: number };

/** Part of an answer: receiving a long one in one piece would block the collector. */
export interface AnswerPart {
  /** Of the question. */
  readonly id: number;
  readonly text: string;
  /** With the last part. */
  readonly end?: { readonly error: ErrorCode | undefined };
}

/** About the stores, for the status page. */
export interface StoreWarning {
  readonly warning: string;
}

/** Receiving a part takes the collector about a millisecond. */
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
  const asked = new Map<number, AbortController>();

  const answer = async ({ id, question, asker }: Extract<QueryMessage, { kind: "question" }>) => {
    const canceled = new AbortController();
    asked.set(id, canceled);
    const { error, build } = await replica.questions.answer(question, canceled.signal, asker);
    asked.delete(id);
    const send = (part: AnswerPart) => process.send?.(part);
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
    if (message.kind === "question") void answer(message);
    else if (message.kind === "cancel") asked.get(message.id)?.abort();
    else if (message.kind === "context") replica.setContext(message);
    else if (message.kind === "record") replica.take(message.type, message.payload);
  };
}

/** Makes the kernel kill this process first if memory runs out, because it holds only copies. */
function preferToBeKilled(): void {
  try {
    writeFileSync("/proc/self/oom_score_adj", "1000");
  } catch {
    // Only Linux has this file.
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  preferToBeKilled();
  // systemd and terminals signal all processes at once. The collector ends this one when it no longer needs it.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
  process.on("disconnect", () => process.exit());
  let serving: ReturnType<typeof serve>;
  process.on("message", async (message: QueryMessage) => {
    if (message.kind === "settings") serving = serve(message.settings);
    (await serving)(message);
  });
}
