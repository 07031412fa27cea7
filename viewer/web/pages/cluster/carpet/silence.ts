/** Hosts that are silent, and whether that was planned: by maintenance, or by a scheduler that drained or powered them down. */
import { useMemo } from "preact/hooks";
import type { Values } from "../../../../../core/chart/paths.js";
import type { ChartAnswer, Steps } from "../../../../api/chart.js";
import { type ClusterColumns, STATE } from "../../../../api/responses.js";
import { selector } from "../../../../chart/strip-query.js";
import { getNow } from "../../../data/api.js";
import { useAnswer } from "../../../data/use-response.js";
import { type UseStepsOptions, useChart } from "../../../data/use-steps.js";
import { plural } from "../../../text/numbers.js";
import { AWAY, BLANK, DOWN } from "./codes.js";

export interface Silences extends Steps {
  /** By host: 0 at steps at which it was down, 1 if that was planned. */
  readonly silent: readonly (Values | undefined)[];
}

/** @param hosts the same array until they change */
export function useSilences(cluster: string, hosts: readonly string[], options: UseStepsOptions): Silences | undefined {
  const [up, planned] = ["up", "planned_absence"].map((name) => selector({ __name__: name, cluster }));
  // It may take some minutes until a silence is known to be planned.
  const soon = `max_over_time(${planned}[4m] offset -4m)`;
  const { data } = useChart([`max by (host) (${soon} > ${up} or ${up} == 0)`], { ...options, isPastOnly: true });
  return useMemo(() => data && { ...data, silent: byHost(data, hosts) }, [data, hosts]);
}

export function byHost({ results }: ChartAnswer, hosts: readonly string[]): (Values | undefined)[] {
  const known = new Map(results[0]?.series.map(({ labels, values }) => [labels["host"], values]));
  return hosts.map((host) => known.get(host));
}

const NOBODY: ReadonlySet<string> = new Set();
const EVERY_MS = 15_000;

/** @param down number of silent hosts @returns names of those that are down as planned */
export function useAway(cluster: string, down: number): ReadonlySet<string> {
  const query = `${selector({ __name__: "planned_absence", cluster })} == 1`;
  const ask = (signal: AbortSignal) => getNow([query], signal);
  const { answer } = useAnswer(down === 0 ? undefined : cluster, ask, { everyMs: EVERY_MS, news: down });
  // As a string, which stays the same until a host goes down or comes back.
  const names = JSON.stringify(
    answer?.results[0]?.series.flatMap(({ labels, now }) => (now === 1 ? [labels["host"]] : [])) ?? [],
  );
  return useMemo(() => (names === "[]" ? NOBODY : new Set(JSON.parse(names) as string[])), [names]);
}

/** @returns the current code of the host; BLANK if it is not silent */
export function silenceNow({ hosts, states }: ClusterColumns, host: number, away: ReadonlySet<string>): number {
  if (states[host] !== STATE.down) return BLANK;
  return away.has(hosts[host] ?? "") ? AWAY : DOWN;
}

/** @returns how many hosts were down unexpectedly, and how many as planned */
export function silenceCounts(silent: Silences["silent"]): readonly [down: number, planned: number] {
  const count = (state: number) => silent.filter((steps) => steps?.includes(state)).length;
  return [count(0), count(1)];
}

/** "3 hosts were down", "20 hosts were down as planned" */
export function silenceTexts(silent: Silences["silent"]): string[] {
  const [down, planned] = silenceCounts(silent);
  return [
    down > 0 && `${plural(down, "host was", "hosts were")} down`,
    planned > 0 && `${plural(planned, "host was", "hosts were")} in planned downtime`,
  ].filter((text) => text !== false);
}
