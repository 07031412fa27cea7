/**
 * Charts the changes on the page's time axis: one strip per change, plus one line per host for the most widespread
 * change.
 */
import { signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatValue, toReading } from "../../../../../core/chart/units.js";
import type { Change } from "../../../../../core/model/history/difference.js";
import { foldHosts } from "../../../../../core/model/hosts/host-list.js";
import { type Colour, createPlainStrip } from "../../../../chart/strips.js";
import { clusters, useServers } from "../../../data/clusters.js";
import { overview } from "../../../data/live.js";
import { useChart } from "../../../data/use-steps.js";
import { linkTo, linkToHost, navigate } from "../../../frame/address.js";
import { Pending } from "../../../parts/pending.jsx";
import { getReadingValue, StripRow } from "../../../parts/strip-row.jsx";
import { formatCount, plural } from "../../../text/numbers.js";
import { shortenHosts } from "../../../text/shown-hosts.js";
import { Row } from "../../../time/columns.jsx";
import { formatRange } from "../../../time/range.js";
import { cursorMs, selection, view } from "../../../time/time.js";
import { formatHosts } from "../../compare/chosen-hosts.js";
import { computeCodes } from "../carpet/codes.js";
import { useColours } from "../carpet/colours.js";
import { computeLayout, findHostAt } from "../carpet/layout.js";
import { chooseScale } from "../carpet/scale.js";
import { useCanvas } from "../carpet/use-canvas.js";
import { useHistory } from "../carpet/use-history.js";
import { buildChangeQueries, computeAverages, formatFactor, METRIC_NAMES } from "./changes.js";

const LIST_LENGTH_MAX = 24;

/** Formats hosts as a folded list, truncated if it is long: "cn[001-024,…]". */
export function formatShortList(hosts: readonly string[]): string {
  const list = shortenHosts(foldHosts(hosts));
  const end = list.lastIndexOf(",", LIST_LENGTH_MAX);
  if (list.length <= LIST_LENGTH_MAX || end < 0) return list;
  const start = list.slice(0, end);
  return `${start},…${start.lastIndexOf("[") > start.lastIndexOf("]") ? "]" : ""}`;
}

/**
 * Returns a link to the given hosts. The link preserves the time range, so that the target page also shows the
 * preceding period.
 */
function linkToHosts({ cluster, metric }: Change, hosts: readonly string[]): string {
  const shown = { ...formatRange(view.value), metric };
  const [host = "", other] = hosts;
  if (other === undefined) return linkToHost(cluster, host, shown);
  return linkTo("/compare", { ...shown, cluster, hosts: formatHosts(hosts) });
}

const COLOURS: readonly Colour[] = [4, 3, 5, 2, 8, 6];

/**
 * Shows one change as a chart, with its value during and before the marked period.
 * @param rank zero-based position in the ranking
 */
export function ChangeRow({ change, rank }: { change: Change; rank: number }) {
  const { of, metric, units, hosts, sameDays } = change;
  const { data, error, retry } = useChart(buildChangeQueries(change, useServers(change.cluster)));
  const strip = useMemo(() => {
    if (data === undefined) return undefined;
    const colour = sameDays > 0 ? 7 : (COLOURS[rank % COLOURS.length] ?? 1);
    return createPlainStrip(metric, units, [{ label: metric, colour, shape: "area", values: computeAverages(data) }]);
  }, [data, rank]);
  const name =
    METRIC_NAMES.get(metric) ?? (overview.peek()?.metrics.find((entry) => entry.name === metric)?.title || metric);
  const hostsLabel = hosts.length === 1 ? formatShortList(hosts) : plural(hosts.length, "host");
  const link = <a href={linkToHosts(change, hosts)}>{hostsLabel}</a>;
  const [layer] = strip?.layers ?? [];
  const Reading = () => {
    const hasCursor = cursorMs.value !== undefined || selection.value !== undefined;
    const shown = toReading(hasCursor ? layer && getReadingValue(layer, data) : change.during, units);
    return (
      <>
        <p class="reading-value" data-testid="reading">
          {shown.number}
          <small> {shown.units}</small>
          {!hasCursor && <b data-tone={sameDays > 0 ? "quiet" : "critical"}>{formatFactor(change)}</b>}
        </p>
        <p class="legend">
          before {formatValue(change.before, units)}
          {sameDays > 0 && ", as on earlier days"}
        </p>
      </>
    );
  };
  return (
    <StripRow
      kind="change"
      name={of === "cluster" ? name : `${hostsLabel}: ${name}`}
      title={
        <>
          <span class="why-place">{rank + 1}</span> {of === "server" && <>{link}: </>}
          {name}
        </>
      }
      detail={
        <>
          {of === "cluster" && "average of all hosts"}
          {of === "hosts" || of === "service" ? link : null}
          {of === "server" ? metric : of !== "service" && `, ${metric}`}
        </>
      }
      strip={strip}
      units={units}
      retry={retry}
      steps={data}
      heightPx={48}
      error={error}
      reading={<Reading />}
    />
  );
}

const CARPET_PX = 140;
const HOST_PX_MAX = 8;
/** Maximum number of changed hosts, and of unchanged hosts, included in the link to the Compare page. */
const COMPARED_HOSTS_MAX = 4;
const NO_LIVE_CODES = signal({ codes: new Uint8Array() });

/** Shows a carpet of the changed metric with the most divergent hosts first, and links to compare them. */
export function HostsRow({ change }: { change: Change }) {
  const { cluster, metric, units } = change;
  const servers = useServers(cluster);
  const current = useMemo(() => {
    const all = clusters.peek().find(({ name }) => name === cluster)?.hosts ?? [];
    return [...new Set([...change.hosts, ...all])];
  }, [change]);
  const { hosts, history, error, retry } = useHistory(cluster, current, metric);
  const layout = useMemo(() => {
    const shown = hosts.flatMap((host, i) => (servers.includes(host) ? [] : [i]));
    const heightPx = Math.min(CARPET_PX, HOST_PX_MAX * shown.length);
    return computeLayout([{ rack: undefined, hosts: shown }], { gridPx: 1, heightPx }, 0);
  }, [hosts, servers]);
  const codes = useMemo(() => {
    // Scale the colours to the values of this change, however small they are. Individual hosts can exceed the overall
    // average.
    const max = (change.of === "cluster" ? 2 : 1) * Math.max(change.during, change.before) || 1;
    const scale = { min: Math.min(chooseScale(metric, units, [[change.during, change.before]]).min, max - 1e-9), max };
    return (
      history && computeCodes(history, { hosts, cores: [], scale: { ...scale, isPerCore: false, limit: undefined } })
    );
  }, [history, hosts, change]);
  const canvas = useCanvas({ codes, history, layout, live: NO_LIVE_CODES }, useColours());
  const others = current.slice(change.hosts.length).filter((host) => !servers.includes(host));
  const open = (event: MouseEvent) => {
    const host = hosts[findHostAt(layout, event.offsetY) ?? -1];
    if (host !== undefined) navigate(linkToHosts(change, [host]));
  };
  return (
    <Row
      testId="why-hosts"
      title="Which hosts"
      detail={`${metric}, most different first`}
      heightPx={layout.heightPx}
      reading={
        <>
          <p>
            {metric} changed on {formatCount(change.hosts.length)} of {formatCount(change.measured)} hosts:{" "}
            <a href={linkToHosts(change, change.hosts)}>{formatShortList(change.hosts)}</a>
          </p>
          {others.length > 0 && (
            <>
              <p>
                The others: <a href={linkToHosts(change, others)}>{formatShortList(others)}</a>
              </p>
              <p>
                <a
                  href={linkToHosts(
                    change,
                    [change.hosts, others].flatMap((group) => group.slice(0, COMPARED_HOSTS_MAX)),
                  )}
                >
                  Compare hosts from both groups
                </a>
              </p>
            </>
          )}
        </>
      }
    >
      {history === undefined ? (
        <Pending class="strip-note" error={error} retry={retry} />
      ) : (
        // biome-ignore lint/a11y/noAriaHiddenOnFocusable: the links beside it lead to the same hosts
        <canvas ref={canvas} class="why-carpet" aria-hidden="true" data-opens="" onClick={open} />
      )}
    </Row>
  );
}
