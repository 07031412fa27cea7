import type { HostResponse, TriggersResponse } from "../../../api/responses.js";
import { HostAlerts } from "../../parts/alert-box.jsx";
import { listShortFacts } from "../../parts/short-facts.js";
import { plural } from "../../text/numbers.js";

interface Props {
  readonly name: string;
  readonly host: HostResponse;
  /** The triggers; undefined while loading. */
  readonly triggers: TriggersResponse | undefined;
}

/** Whether the browser is running on this machine. A loopback address cannot be reached from anywhere else. */
export const isLocal = ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);

/** The machine page's header, which shows the machine's state and a short description. */
export function MachineNow({ name, host, triggers }: Props) {
  const isHealthy = host.alerts.length === 0;
  const count = triggers?.triggers.length ?? 0;
  return (
    <header class="now-band">
      <div>
        <h1>{name}</h1>
        <p class="quiet">{isLocal ? "this machine" : "monitors itself"}</p>
      </div>
      <div class="machine-state" data-testid="machine-state" data-well={isHealthy ? "" : undefined}>
        {isHealthy && (
          <div class="all-well">
            <svg viewBox="0 0 32 32" width="32" height="32" aria-hidden="true">
              <circle cx="16" cy="16" r="16" />
              <path d="M10 16.5l4 4 8-8.5" />
            </svg>
            <div>
              <h2>All is well</h2>
              <p class="quiet">
                {triggers !== undefined &&
                  plural(
                    count,
                    "trigger watches this machine and is not firing",
                    "triggers watch this machine, and none are firing",
                  )}
              </p>
            </div>
          </div>
        )}
        <HostAlerts host={host} />
      </div>
      <p class="machine-facts quiet">{listShortFacts(host).join(" · ")}</p>
    </header>
  );
}
