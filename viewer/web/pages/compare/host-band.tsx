/** Which hosts are compared: a chip each, and a field for more. */
import { useState } from "preact/hooks";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { valuesCsv } from "../../../chart/csv.js";
import type { Colour } from "../../../chart/strips.js";
import { racks } from "../../data/use-places.js";
import { choose, linkHere } from "../../frame/address.js";
import { CopyLink } from "../../parts/copyable.jsx";
import { CsvButton } from "../../parts/csv-button.jsx";
import { Key } from "../../parts/key.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { briefHosts, FEW, shownHosts, writtenHosts } from "../../text/shown-hosts.js";
import { view } from "../../time/time.js";
import { chosenHosts, formatHosts } from "./chosen-hosts.js";
import type { ComparedProps } from "./common-chart.jsx";
import { colourOf, LINES_MAX } from "./use-comparison.js";

/** Of more hosts, the most different ones have a chip and the others are counted. */
const CHIPS_MAX = 24;

export function HostBand({
  cluster,
  metric,
  hosts,
  unknown,
  comparison,
  firing,
}: ComparedProps & { unknown: readonly string[] }) {
  const all = [...hosts, ...unknown];
  const first = new Set(comparison.ranked.slice(0, hosts.length > CHIPS_MAX ? LINES_MAX : CHIPS_MAX));
  const without = (host: string) => linkHere({ hosts: formatHosts(all.filter((one) => one !== host)) || undefined });
  const csv = () => {
    const columns = hosts.map((name) => ({ name, values: comparison.hosts.get(name)?.values ?? [] }));
    return comparison.steps === undefined ? "" : valuesCsv(comparison.steps, view.peek(), columns);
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
              colour={colourOf(comparison, host)}
              tone={firing.tones.get(host)}
              href={without(host)}
            />
          ))}
        {hosts.length > CHIPS_MAX && <span class="quiet">and {formatCount(hosts.length - first.size)} more</span>}
        {unknown.map((host) => (
          <Chip key={host} host={host} isUnknown href={without(host)} />
        ))}
        <AddHosts cluster={cluster.name} known={cluster.hosts} chosen={all} />
        {hosts.length === 0 && (
          <p class="flow examples">
            For example{" "}
            {examples(cluster).map((text) => (
              <a key={text} href={linkHere({ hosts: text })} data-testid="example">
                {shownHosts(text)}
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
          csv={csv}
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
      {colour !== undefined && <Key colour={colour} />}
      <b class="cut">{briefHosts(host)}</b>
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
    const found = chosenHosts(text, known, racks.peek().get(cluster));
    if (text.trim() === "") return;
    choose({ hosts: formatHosts([...new Set([...chosen, ...found.known, ...found.unknown])]) });
    setText("");
  };
  return (
    <form class="add-hosts" onSubmit={add}>
      <input
        type="text"
        data-testid="add-hosts"
        aria-label="Add hosts"
        placeholder={`Add hosts: ${[...writtenHosts(known), ...rack].map(shownHosts).join(", ")}`}
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key !== "Backspace" || text !== "" || chosen.length === 0) return;
          choose({ hosts: formatHosts(chosen.slice(0, -1)) || undefined });
        }}
      />
    </form>
  );
}

/** @returns lists and patterns that hosts of the cluster match */
function examples({ hosts, values }: { hosts: readonly string[]; values: readonly (number | null)[] }): string[] {
  const highest = hosts
    .map((host, i) => ({ host, value: values[i] ?? Number.NEGATIVE_INFINITY }))
    .sort((a, b) => b.value - a.value)
    .slice(0, FEW);
  const [first = "", ...patterns] = writtenHosts(hosts);
  return [...new Set([first, foldHosts(highest.map(({ host }) => host)), ...patterns])].filter((text) => text !== "");
}
