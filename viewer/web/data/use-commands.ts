import type { ManualCommands } from "../../../core/control-port/run-response.js";
import { createFetcher } from "./api.js";
import { hasPermission, me } from "./me.js";
import { type RequestState, useResponse } from "./use-response.js";

/** Loads the configured commands that the user may run. */
export function useCommands(): RequestState<ManualCommands> {
  return useResponse(
    hasPermission("run") ? `commands ${me.value?.name}` : undefined,
    createFetcher<ManualCommands>("/commands"),
  );
}
