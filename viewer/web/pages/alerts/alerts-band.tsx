/** The head of the alerts page: counts and filters. */
import { SEVERITIES } from "../../../../core/model/alerts/alert.js";
import type { IncidentState } from "../../../api/incidents.js";
import { choose, linkHere, parameter } from "../../frame/address.js";
import { chosenState, SearchField, StateChoice } from "../../parts/filters.jsx";
import { Select } from "../../parts/select.jsx";
import { plural } from "../../text/numbers.js";
import type { Filter } from "./filter.js";

const TITLES = { firing: "Firing", handled: "Handled", over: "Resolved" } as const;

/** @returns the filter in the address */
export function chosenFilter(): Filter {
  return {
    state: chosenState(TITLES),
    severity: SEVERITIES.find((name) => name === parameter("severity")),
    text: parameter("find") ?? "",
  };
}

interface Props {
  readonly filter: Filter;
  readonly counts: Readonly<Record<IncidentState, number>> | undefined;
  /** Number of triggers; undefined while loading. */
  readonly triggers: number | undefined;
}

export function AlertsBand({ filter, counts, triggers }: Props) {
  return (
    <header class="now-band wide-middle">
      <div>
        <h1>Alerts</h1>
        <p class="quiet">{triggers !== undefined && plural(triggers, "trigger")}</p>
      </div>
      <div class="flow filters">
        <StateChoice titles={TITLES} countOf={(state) => counts?.[state]} />
        <SearchField
          label="Filter by trigger or host"
          value={filter.text}
          onInput={(find) => choose({ find: find || undefined }, false)}
        />
        <label class="field">
          Severity{" "}
          <Select
            value={filter.severity ?? ""}
            options={[["", "any"], ...SEVERITIES.toReversed().map((one) => [one, one] as const)]}
            onChoose={(severity) => choose({ severity: severity || undefined }, false)}
          />
        </label>
      </div>
      <p class="flow band-actions">
        <a
          class="button"
          href={linkHere({ do: parameter("do") === "new" ? undefined : "new", id: undefined })}
          aria-expanded={parameter("do") === "new"}
        >
          New silence
        </a>
      </p>
    </header>
  );
}
