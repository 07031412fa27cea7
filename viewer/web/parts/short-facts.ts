/** Formats a brief description of a host. */

import { formatValue } from "../../../core/chart/units.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { HostMetric, HostResponse } from "../../api/responses.js";
import { now } from "../data/clock.js";
import { isTimestamp } from "../data/host-columns.js";
import { plural } from "../text/numbers.js";
import { formatAge, formatExact } from "../time/format.js";

/**
 * Lists a host's key facts, such as "32 cores at 2.7 GHz", "125.8 GiB memory" and "Linux 6.1.0 x86_64". Unknown facts
 * are omitted.
 */
export function listShortFacts({ metrics, facts, state }: HostResponse): string[] {
  const byName = new Map(metrics.map((metric) => [metric.name, metric]));
  const getNumber = (name: string) => {
    const value = byName.get(name)?.value;
    return typeof value === "number" && value > 0 ? value : undefined;
  };
  const getText = (name: string) => {
    const metric = byName.get(name);
    return getNumber(name) === undefined || metric === undefined ? undefined : formatFact(metric);
  };
  const [cores, clock, bootS] = [getNumber("cpu_num"), getText("cpu_speed"), getNumber("boottime")];
  const coresText = cores && plural(cores, "core");
  const [memory, disk] = [getText("mem_total"), getText("disk_total")];
  const system = ["os_name", "os_release", "machine_type"].map((name) => byName.get(name)?.value).filter(Boolean);
  return [
    coresText && (clock === undefined ? coresText : `${coresText} at ${clock}`),
    memory && `${memory} memory`,
    disk && `${disk} disk`,
    system.join(" "),
    facts.ip === facts.name ? "" : facts.ip,
    bootS && state === "up" && formatUptime(now.value - bootS * 1_000),
  ].filter((text): text is string => typeof text === "string" && text !== "");
}

function formatUptime(uptimeMs: number): string {
  const days = Math.floor(uptimeMs / DAY_MS);
  return days < 2 ? `up for ${formatAge(uptimeMs)}` : `up for ${plural(days, "day")}`;
}

/** Formats a metric's value as text, as a date and time, or as a number with its unit. */
export function formatFact(metric: HostMetric): string {
  const { value, units } = metric;
  if (typeof value === "string") return value;
  return isTimestamp(metric) && value !== null && value > 0 ? formatExact(value * 1_000) : formatValue(value, units);
}
