/** What a host is, in a few words. */

import { formatValue } from "../../../core/chart/units.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { HostAnswer, HostMetric } from "../../api/responses.js";
import { now } from "../data/clock.js";
import { isInstant } from "../data/host-columns.js";
import { plural } from "../text/numbers.js";
import { formatAge, formatExact } from "../time/format.js";

/** "32 cores at 2.7 GHz", "125.8 GiB memory", "Linux 6.1.0 x86_64" ...; unknown facts are left out */
export function shortFacts({ metrics, facts, state }: HostAnswer): string[] {
  const byName = new Map(metrics.map((metric) => [metric.name, metric]));
  const number = (name: string) => {
    const value = byName.get(name)?.value;
    return typeof value === "number" && value > 0 ? value : undefined;
  };
  const shown = (name: string) => {
    const metric = byName.get(name);
    return number(name) === undefined || metric === undefined ? undefined : factText(metric);
  };
  const [cores, clock, bootS] = [number("cpu_num"), shown("cpu_speed"), number("boottime")];
  const coresText = cores && plural(cores, "core");
  const [memory, disk] = [shown("mem_total"), shown("disk_total")];
  const system = ["os_name", "os_release", "machine_type"].map((name) => byName.get(name)?.value).filter(Boolean);
  return [
    coresText && (clock === undefined ? coresText : `${coresText} at ${clock}`),
    memory && `${memory} memory`,
    disk && `${disk} disk`,
    system.join(" "),
    facts.ip === facts.name ? "" : facts.ip,
    bootS && state === "up" && uptimeText(now.value - bootS * 1_000),
  ].filter((text): text is string => typeof text === "string" && text !== "");
}

function uptimeText(uptimeMs: number): string {
  const days = Math.floor(uptimeMs / DAY_MS);
  return days < 2 ? `up for ${formatAge(uptimeMs)}` : `up for ${plural(days, "day")}`;
}

export function factText(metric: HostMetric): string {
  const { value, units } = metric;
  if (typeof value === "string") return value;
  return isInstant(metric) && value !== null && value > 0 ? formatExact(value * 1_000) : formatValue(value, units);
}
