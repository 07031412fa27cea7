/** Finds out whether users of nodes could start commands with forged packets. */
import type { ForgeryAnswer } from "../../core/control-port/forgery-response.js";
import type { SourceConfig } from "../../sensors/config.js";
import type { TriggerConfig } from "../../triggers/config.js";

export function forgeryOf(
  sources: readonly SourceConfig[],
  triggers: readonly Pick<TriggerConfig, "name" | "run">[],
): ForgeryAnswer {
  const open = sources.filter((source) => source.type === "ganglia-udp" && !source["require-privileged-port"]);
  return {
    sources: open.map(({ name }) => name),
    triggers: triggers.filter(({ run }) => run.length > 0).map(({ name }) => name),
  };
}
