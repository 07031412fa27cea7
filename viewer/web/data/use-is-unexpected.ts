import { buildSelector } from "../../chart/strip-query.js";
import { getCurrentValues } from "./api.js";
import { useRequest } from "./use-request.js";

/** Whether the host is missing from its cluster's `expected` list, so that no link or command should lead to it. */
export function useIsUnexpected(host: string, cluster?: string): boolean {
  const query = `${buildSelector({ __name__: "host_unexpected", host, ...(cluster && { cluster }) })} == 1`;
  const { response } = useRequest(host === "" ? undefined : query, (signal) => getCurrentValues([query], signal));
  return response?.results[0]?.series.some(({ now }) => now === 1) === true;
}
