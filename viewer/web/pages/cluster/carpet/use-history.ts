import { useEffect, useMemo, useState } from "preact/hooks";
import { buildSelector } from "../../../../chart/strip-query.js";
import { resample } from "../../../data/join.js";
import { useChart } from "../../../data/use-steps.js";
import { view } from "../../../time/time.js";
import { findFormerHosts } from "./blocks.js";
import type { History } from "./codes.js";
import { getHistoryIntervalMs } from "./layout.js";
import { getValuesByHost, useSilences } from "./silence.js";

export interface LoadedHistory {
  /**
   * The current hosts, followed by former hosts that have data in the visible range. The array keeps its identity until
   * the hosts change.
   */
  readonly hosts: readonly string[];
  readonly history: History | undefined;
  /** Whether the values have been drawn, after which additional data can be requested. */
  readonly isDrawn: boolean;
  readonly error: string;
  readonly retry: () => void;
}

/**
 * Loads one metric's history for all hosts in a cluster, along with the periods during which hosts were silent.
 * @param current the current hosts; must keep the same identity as long as they are unchanged
 */
export function useHistory(cluster: string, current: readonly string[], metric: string): LoadedHistory {
  const { fromMs, toMs } = view.value;
  const options = { everyMs: getHistoryIntervalMs(current.length, toMs - fromMs), isPastOnly: true };
  const { data, error, retry } = useChart([`max by (host) (${buildSelector({ __name__: metric, cluster })})`], options);
  // Encode the list as a string so that it compares equal until a host leaves.
  const former = useMemo(() => JSON.stringify(data ? findFormerHosts(data, current) : []), [data, current]);
  const hosts = useMemo(() => [...current, ...(JSON.parse(former) as string[])], [current, former]);
  const isDrawn = useOnceDrawn(data !== undefined || error !== "");
  const silences = useSilences(cluster, hosts, { ...options, isEnabled: isDrawn });
  const values = useMemo(() => data && getValuesByHost(data, hosts), [data, hosts]);
  const history = useMemo(() => {
    if (data === undefined || values === undefined) return undefined;
    const { startMs, stepMs, count } = data;
    const silent = silences?.silent.map((steps) => steps && resample(steps, silences, data));
    return { startMs, stepMs, count, values, silent: silent ?? [], isComplete: silences !== undefined };
  }, [values, silences]);
  return { hosts, history, isDrawn, error, retry };
}

const IDLE_TIMEOUT_MS = 1_000;

/** Returns true once the browser has had time to draw the values. Callers use this to defer lower-priority work. */
function useOnceDrawn(isLoaded: boolean): boolean {
  const [isDrawn, setDrawn] = useState(false);
  useEffect(() => {
    if (!isLoaded) return;
    // Older versions of Safari lack requestIdleCallback.
    if (typeof requestIdleCallback === "undefined") return setDrawn(true);
    const handle = requestIdleCallback(() => setDrawn(true), { timeout: IDLE_TIMEOUT_MS });
    return () => cancelIdleCallback(handle);
  }, [isLoaded]);
  return isLoaded && isDrawn;
}
