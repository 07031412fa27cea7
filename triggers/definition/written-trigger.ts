/** Writes triggers as in the configuration, with all settings that matter. */
import { writtenDuration } from "../../core/promql/parse/written.js";
import { type TriggerConfig, type TriggersInForce, triggersInForce, type Weight } from "../config.js";

/** @returns the settings that the configuration's schema does not add by itself */
export function writtenTrigger({ name, when, recover, limits, ...trigger }: TriggerConfig): object {
  const { inSmallClusters: small, description } = trigger;
  return {
    name,
    when: when.text,
    ...writtenWeight(trigger),
    ...(recover && { recover: recover.text }),
    ...(limits && { limits }),
    ...(small && { "small-clusters": writtenWeight(small) }),
    ...(description && { description: description.text }),
  };
}

/** @returns all triggers except those from rules; triggers that are not in force are disabled */
export function allTriggers(config: TriggersInForce): TriggerConfig[] {
  const inForce = triggersInForce({ ...config, groups: [] });
  const names = new Set(inForce.map(({ name }) => name));
  const others = config.triggers.filter(({ name }) => !names.has(name));
  return [...inForce, ...others.map((trigger) => ({ ...trigger, enabled: false }))];
}

const writtenWeight = ({ forMs, severity }: Weight) => ({ for: writtenDuration(forMs), severity });
