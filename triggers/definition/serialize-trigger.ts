/** Converts triggers back to the configuration format, with all relevant settings. */
import { formatPromDuration } from "../../core/promql/parse/notation.js";
import { listEnabledTriggers, type TriggerConfig, type TriggerSources, type Urgency } from "../config.js";

/** Converts a trigger to the configuration format, omitting settings that the schema adds automatically. */
export function serializeTrigger({ name, when, recover, limits, ...trigger }: TriggerConfig): object {
  const { inSmallClusters: small, description } = trigger;
  return {
    name,
    when: when.text,
    ...serializeUrgency(trigger),
    ...(recover && { recover: recover.text }),
    ...(limits && { limits }),
    ...(small && { "small-clusters": serializeUrgency(small) }),
    ...(description && { description: description.text }),
  };
}

/** Lists all triggers except those converted from rules. Inactive triggers are marked as disabled. */
export function listAllTriggers(config: TriggerSources): TriggerConfig[] {
  const active = listEnabledTriggers({ ...config, groups: [] });
  const names = new Set(active.map(({ name }) => name));
  const others = config.triggers.filter(({ name }) => !names.has(name));
  return [...active, ...others.map((trigger) => ({ ...trigger, enabled: false }))];
}

const serializeUrgency = ({ forMs, severity }: Urgency) => ({ for: formatPromDuration(forMs), severity });
