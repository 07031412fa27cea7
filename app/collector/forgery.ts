import type { ForgeryResponse } from "../../core/control-port/forgery-response.js";
import type { SourceConfig } from "../../sensors/config.js";
import type { TriggerConfig } from "../../triggers/config.js";

/**
 * Lists the sources that accept forgeable packets and the triggers that run commands. If both lists are non-empty,
 * users on the nodes could launch commands by forging packets.
 */
export function assessForgeryRisk(
  sources: readonly SourceConfig[],
  triggers: readonly Pick<TriggerConfig, "name" | "run">[],
): ForgeryResponse {
  const unprotectedSources = sources.filter(
    (source) => source.type === "ganglia-udp" && !source["require-privileged-port"],
  );
  return {
    sources: unprotectedSources.map(({ name }) => name),
    triggers: triggers.filter(({ run }) => run.length > 0).map(({ name }) => name),
  };
}
