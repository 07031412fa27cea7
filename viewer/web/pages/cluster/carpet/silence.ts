/**
 * Tracks which hosts are silent and whether the downtime was planned, either as maintenance or because a scheduler
 * drained them or powered them down.
 */
import { useMemo } from "preact/hooks";
import type { Values } from "../../../../../core/chart/paths.js";
import type { ChartResponse, Steps } from "../../../../api/chart.js";
import { type ClusterColumns, STATE } from "../../../../api/responses.js";
import { buildSelector } from "../../../../chart/strip-query.js";
import { getCurrentValues } from "../../../data/api.js";
import { useResponse } from "../../../data/use-response.js";
import { type UseStepsOptions, useChart } from "../../../data/use-steps.js";
import { plural } from "../../../text/numbers.js";
import { BLANK, DOWN, PLANNED_DOWN } from "./codes.js";

export interface Silences extends Steps {
  /**
   * One series per host, with the value 0 at steps where the host was down and 1 at steps where it was in planned
   * downtime.
   */
  readonly silent: readonly (Values | undefined)[];
}

/**
 * Loads the periods during which each host was silent. Returns undefined while loading.
 * @param hosts must keep the same identity as long as the hosts are unchanged
 */
export function useSilences(cluster: string, hosts: readonly string[], options: UseStepsOptions): Silences | undefined {
  const [up, planned] = ["up", "planned_absence"].map((name) => buildSelector({ __name__: name, cluster }));
  // It may take a few minutes before downtime is known to be planned.
  const plannedSoon = `max_over_time(${planned}[4m] offset -4m)`;
  const { data } = useChart([`max by (host) (${plannedSoon} > ${up} or ${up} == 0)`], { ...options, isPastOnly: true });
  return useMemo(() => data && { ...data, silent: getValuesByHost(data, hosts) }, [data, hosts]);
}

/**
 * Returns the values of the response's first result in the order of `hosts`, with undefined for a host that has no
 * series.
 */
export function getValuesByHost({ results }: ChartResponse, hosts: readonly string[]): (Values | undefined)[] {
  const valuesByName = new Map(results[0]?.series.map(({ labels, values }) => [labels["host"], values]));
  return hosts.map((host) => valuesByName.get(host));
}

const NO_HOSTS: ReadonlySet<string> = new Set();
const POLL_INTERVAL_MS = 15_000;

/**
 * Returns the names of the hosts that are in planned downtime.
 * @param down number of silent hosts
 */
export function usePlannedDowntime(cluster: string, down: number): ReadonlySet<string> {
  const query = `${buildSelector({ __name__: "planned_absence", cluster })} == 1`;
  const request = (signal: AbortSignal) => getCurrentValues([query], signal);
  const { response } = useResponse(down === 0 ? undefined : cluster, request, {
    everyMs: POLL_INTERVAL_MS,
    refreshKey: down,
  });
  // Encode the list as a string so that it compares equal until a host goes down or comes back up.
  const names = JSON.stringify(
    response?.results[0]?.series.flatMap(({ labels, now }) => (now === 1 ? [labels["host"]] : [])) ?? [],
  );
  return useMemo(() => (names === "[]" ? NO_HOSTS : new Set(JSON.parse(names) as string[])), [names]);
}

/** Returns the current code of a silent host (DOWN or PLANNED_DOWN), or BLANK if the host is not silent. */
export function getSilenceCode({ hosts, states }: ClusterColumns, host: number, away: ReadonlySet<string>): number {
  if (states[host] !== STATE.down) return BLANK;
  return away.has(hosts[host] ?? "") ? PLANNED_DOWN : DOWN;
}

/** Counts the hosts that were down unexpectedly, and those that were in planned downtime. */
export function countSilentHosts(silent: Silences["silent"]): readonly [down: number, planned: number] {
  const count = (state: number) => silent.filter((steps) => steps?.includes(state)).length;
  return [count(0), count(1)];
}

/** Describes downtime in phrases such as "3 hosts were down" and "20 hosts were in planned downtime". */
export function describeSilentHosts(silent: Silences["silent"]): string[] {
  const [down, planned] = countSilentHosts(silent);
  return [
    down > 0 && `${plural(down, "host was", "hosts were")} down`,
    planned > 0 && `${plural(planned, "host was", "hosts were")} in planned downtime`,
  ].filter((text) => text !== false);
}
