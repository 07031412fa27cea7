import { useState } from "preact/hooks";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { formatValuesCsv } from "../../../chart/csv.js";
import type { Colour } from "../../../chart/strips.js";
import { racks } from "../../data/use-host-locations.js";
import { linkToCurrentPage, setParameters } from "../../frame/address.js";
import { CopyLink } from "../../parts/copyable.jsx";
import { CsvButton } from "../../parts/csv-button.jsx";
import { LegendSwatch } from "../../parts/legend-swatch.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { abbreviateHosts, EXAMPLE_HOST_COUNT, listHostExamples, shortenHosts } from "../../text/shown-hosts.js";
import { view } from "../../time/time.js";
import { formatHosts, parseHostSelection } from "./chosen-hosts.js";
import type { ComparisonProps } from "./common-chart.jsx";
import { findLineColour, LINES_MAX } from "./use-comparison.js";

/**
 * Maximum number of chips. With more hosts, only the most divergent hosts get a chip and the rest are shown as a count.
 */
const CHIPS_MAX = 24;

/** The header of the Compare page: a chip for each compared host, and a field to add more. */
export function HostBand({
  cluster,
  metric,
  hosts,
  unknown,
  comparison,
  firing,
}: ComparisonProps & { unknown: readonly string[] }) {
  const all = [...hosts, ...unknown];
  const first = new Set(comparison.ranked.slice(0, hosts.length > CHIPS_MAX ? LINES_MAX : CHIPS_MAX));
  const linkWithout = (host: string) =>
    linkToCurrentPage({ hosts: formatHosts(all.filter((other) => other !== host)) || undefined });
  const createCsv = () => {
    const columns = hosts.map((name) => ({ name, values: comparison.hosts.get(name)?.values ?? [] }));
    return comparison.steps === undefined ? "" : formatValuesCsv(comparison.steps, view.peek(), columns);
  };
  return (
    <header class="now-band high wide-middle compare-band">
      <div>
        <h1>Compare</h1>
        <p class="quiet">
          {plural(hosts.length, "host")} of {cluster.name}
        </p>
      </div>
      <div class="flow chips">
        {hosts
          .filter((host) => first.has(host))
          .map((host) => (
            <Chip
              key={host}
              host={host}
              colour={findLineColour(comparison, host)}
              tone={firing.tones.get(host)}
              href={linkWithout(host)}
            />
          ))}
        {hosts.length > CHIPS_MAX && <span class="quiet">and {formatCount(hosts.length - first.size)} more</span>}
        {unknown.map((host) => (
          <Chip key={host} host={host} isUnknown href={linkWithout(host)} />
        ))}
        <AddHosts cluster={cluster.name} known={cluster.hosts} chosen={all} />
        {hosts.length === 0 && (
          <p class="flow examples">
            For example{" "}
            {listExamples(cluster).map((text) => (
              <a key={text} href={linkToCurrentPage({ hosts: text })} data-testid="example">
                {shortenHosts(text)}
              </a>
            ))}
          </p>
        )}
      </div>
      <div class="flow band-actions">
        <CopyLink />
        <CsvButton
          name={`${cluster.name}-${metric}`}
          isDisabled={comparison.steps === undefined || hosts.length === 0}
          csv={createCsv}
        />
      </div>
    </header>
  );
}

interface ChipProps {
  readonly host: string;
  readonly href: string;
  readonly colour?: Colour | undefined;
  readonly tone?: string | undefined;
  readonly isUnknown?: boolean;
}

function Chip({ host, href, colour, tone, isUnknown = false }: ChipProps) {
  return (
    <span
      class="chip"
      data-testid="chip"
      data-tone={tone}
      data-unknown={isUnknown ? "" : undefined}
      title={isUnknown ? "Host not found" : host}
    >
      {colour !== undefined && <LegendSwatch colour={colour} />}
      <b class="cut">{abbreviateHosts(host)}</b>
      <a href={href} aria-label={`Remove ${host}`}>
        ×
      </a>
    </span>
  );
}

interface AddProps {
  readonly cluster: string;
  readonly known: readonly string[];
  readonly chosen: readonly string[];
}

function AddHosts({ cluster, known, chosen }: AddProps) {
  const [text, setText] = useState("");
  const rack = [...(racks.value.get(cluster)?.keys() ?? [])].slice(0, 1).map((name) => `rack ${name}`);
  const add = (event: SubmitEvent) => {
    event.preventDefault();
    const parsed = parseHostSelection(text, known, racks.peek().get(cluster));
    if (text.trim() === "") return;
    setParameters({ hosts: formatHosts([...new Set([...chosen, ...parsed.known, ...parsed.unknown])]) });
    setText("");
  };
  return (
    <form class="add-hosts" onSubmit={add}>
      <input
        type="text"
        data-testid="add-hosts"
        aria-label="Add hosts"
        placeholder={`Add hosts: ${[...listHostExamples(known), ...rack].map(shortenHosts).join(", ")}`}
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key !== "Backspace" || text !== "" || chosen.length === 0) return;
          setParameters({ hosts: formatHosts(chosen.slice(0, -1)) || undefined });
        }}
      />
    </form>
  );
}

/** Returns example lists and patterns that match hosts in the cluster. */
function listExamples({ hosts, values }: { hosts: readonly string[]; values: readonly (number | null)[] }): string[] {
  const highest = hosts
    .map((host, i) => ({ host, value: values[i] ?? Number.NEGATIVE_INFINITY }))
    .sort((a, b) => b.value - a.value)
    .slice(0, EXAMPLE_HOST_COUNT);
  const [first = "", ...patterns] = listHostExamples(hosts);
  return [...new Set([first, foldHosts(highest.map(({ host }) => host)), ...patterns])].filter((text) => text !== "");
}
