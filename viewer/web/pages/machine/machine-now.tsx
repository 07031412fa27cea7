/** The state of the machine, and what kind of machine it is. */
import type { HostAnswer, TriggersAnswer } from "../../../api/responses.js";
import { HostAlerts } from "../../parts/alert-box.jsx";
import { shortFacts } from "../../parts/short-facts.js";
import { plural } from "../../text/numbers.js";

interface Props {
  readonly name: string;
  readonly host: HostAnswer;
  /** undefined while loading. */
  readonly triggers: TriggersAnswer | undefined;
}

/** Whether the browser runs on this machine: nothing else reaches a loopback address. */
export const isHere = ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);

export function MachineNow({ name, host, triggers }: Props) {
  const isWell = host.alerts.length === 0;
  const count = triggers?.triggers.length ?? 0;
  return (
    <header class="now-band">
      <div>
        <h1>{name}</h1>
        <p class="quiet">{isHere ? "this machine" : "monitors itself"}</p>
      </div>
      <div class="machine-state" data-testid="machine-state" data-well={isWell ? "" : undefined}>
        {isWell && (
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
                    "trigger watches this machine, and does not fire",
                    "triggers watch this machine, none is firing",
                  )}
              </p>
            </div>
          </div>
        )}
        <HostAlerts host={host} />
      </div>
      <p class="machine-facts quiet">{shortFacts(host).join(" · ")}</p>
    </header>
  );
}
