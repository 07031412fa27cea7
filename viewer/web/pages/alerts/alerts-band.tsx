import { SEVERITIES } from "../../../../core/model/alerts/alert.js";
import type { IncidentState } from "../../../api/incidents.js";
import { getParameter, linkToCurrentPage, setParameters } from "../../frame/address.js";
import { getSelectedState, SearchField, StateChoice } from "../../parts/filters.jsx";
import { Select } from "../../parts/select.jsx";
import { plural } from "../../text/numbers.js";
import type { Filter } from "./filter.js";

const TITLES = { firing: "Firing", handled: "Handled", over: "Resolved" } as const;

/** Returns the incident filter specified in the URL. */
export function getSelectedFilter(): Filter {
  return {
    state: getSelectedState(TITLES),
    severity: SEVERITIES.find((name) => name === getParameter("severity")),
    text: getParameter("find") ?? "",
  };
}

interface Props {
  readonly filter: Filter;
  readonly counts: Readonly<Record<IncidentState, number>> | undefined;
  /** Number of triggers; undefined while loading. */
  readonly triggers: number | undefined;
}

/** The header of the alerts page: counts by state, filters, and a button to create a silence. */
export function AlertsBand({ filter, counts, triggers }: Props) {
  return (
    <header class="now-band wide-middle">
      <div>
        <h1>Alerts</h1>
        <p class="quiet">{triggers !== undefined && plural(triggers, "trigger")}</p>
      </div>
      <div class="flow filters">
        <StateChoice titles={TITLES} renderCount={(state) => counts?.[state]} />
        <SearchField
          label="Filter by trigger or host"
          value={filter.text}
          onInput={(find) => setParameters({ find: find || undefined }, false)}
        />
        <label class="field">
          Severity{" "}
          <Select
            value={filter.severity ?? ""}
            options={[["", "any"], ...SEVERITIES.toReversed().map((severity) => [severity, severity] as const)]}
            onChoose={(severity) => setParameters({ severity: severity || undefined }, false)}
          />
        </label>
      </div>
      <p class="flow band-actions">
        <a
          class="button"
          href={linkToCurrentPage({ do: getParameter("do") === "new" ? undefined : "new", id: undefined })}
          aria-expanded={getParameter("do") === "new"}
        >
          New silence
        </a>
      </p>
    </header>
  );
}
