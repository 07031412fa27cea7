/** The changes as charts on the axis of the page: a strip for each, and a line for each host of the most widespread one. */
import { signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatValue, readingOf } from "../../../../../core/chart/units.js";
import type { Change } from "../../../../../core/model/history/difference.js";
import { foldHosts } from "../../../../../core/model/hosts/host-list.js";
import { type Colour, plainStrip } from "../../../../chart/strips.js";
import { clusters, useServers } from "../../../data/clusters.js";
import { overview } from "../../../data/live.js";
import { useChart } from "../../../data/use-steps.js";
import { go, linkTo, linkToHost } from "../../../frame/address.js";
import { Pending } from "../../../parts/pending.jsx";
import { StripRow, valueAt } from "../../../parts/strip-row.jsx";
import { formatCount, plural } from "../../../text/numbers.js";
import { shownHosts } from "../../../text/shown-hosts.js";
import { Row } from "../../../time/columns.jsx";
import { formatRange } from "../../../time/range.js";
import { cursorMs, selection, view } from "../../../time/time.js";
import { formatHosts } from "../../compare/chosen-hosts.js";
import { codesOf } from "../carpet/codes.js";
import { useColours } from "../carpet/colours.js";
import { hostAt, layoutOf } from "../carpet/layout.js";
import { scaleOf } from "../carpet/scale.js";
import { useCanvas } from "../carpet/use-canvas.js";
import { useHistory } from "../carpet/use-history.js";
import { averageOf, factorText, METRIC_NAMES, queriesOf } from "./changes.js";

const LIST_LENGTH_MAX = 24;

/** "cn[001-024,…" */
export function shortList(hosts: readonly string[]): string {
  const list = shownHosts(foldHosts(hosts));
  const end = list.lastIndexOf(",", LIST_LENGTH_MAX);
  if (list.length <= LIST_LENGTH_MAX || end < 0) return list;
  const start = list.slice(0, end);
  return `${start},…${start.lastIndexOf("[") > start.lastIndexOf("]") ? "]" : ""}`;
}

/** The linked page shows the same axis, so that the time before can be seen there too. */
function linkToHosts({ cluster, metric }: Change, hosts: readonly string[]): string {
  const shown = { ...formatRange(view.value), metric };
  const [host = "", other] = hosts;
  if (other === undefined) return linkToHost(cluster, host, shown);
  return linkTo("/compare", { ...shown, cluster, hosts: formatHosts(hosts) });
}

const COLOURS: readonly Colour[] = [4, 3, 5, 2, 8, 6];

/** @param place in the ranking, from 0 */
export function ChangeRow({ change, place }: { change: Change; place: number }) {
  const { of, metric, units, hosts, sameDays } = change;
  const { data, error, retry } = useChart(queriesOf(change, useServers(change.cluster)));
  const strip = useMemo(() => {
    if (data === undefined) return undefined;
    const colour = sameDays > 0 ? 7 : (COLOURS[place % COLOURS.length] ?? 1);
    return plainStrip(metric, units, [{ label: metric, colour, shape: "area", values: averageOf(data) }]);
  }, [data, place]);
  const name =
    METRIC_NAMES.get(metric) ?? (overview.peek()?.metrics.find((one) => one.name === metric)?.title || metric);
  const who = hosts.length === 1 ? shortList(hosts) : plural(hosts.length, "host");
  const link = <a href={linkToHosts(change, hosts)}>{who}</a>;
  const [layer] = strip?.layers ?? [];
  const Reading = () => {
    const isPointed = cursorMs.value !== undefined || selection.value !== undefined;
    const shown = readingOf(isPointed ? layer && valueAt(layer, data) : change.during, units);
    return (
      <>
        <p class="reading-value" data-testid="reading">
          {shown.number}
          <small> {shown.units}</small>
          {!isPointed && <b data-tone={sameDays > 0 ? "quiet" : "critical"}>{factorText(change)}</b>}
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
      name={of === "cluster" ? name : `${who}: ${name}`}
      title={
        <>
          <span class="why-place">{place + 1}</span> {of === "server" && <>{link}: </>}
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
      {...{ strip, units, retry }}
      steps={data}
      heightPx={48}
      error={error}
      reading={<Reading />}
    />
  );
}

const CARPET_PX = 140;
const HOST_PX_MAX = 8;
/** Hosts of each kind that Compare opens. */
const COMPARED = 4;
const NO_LIVE_CODES = signal({ codes: new Uint8Array() });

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
    return layoutOf([{ rack: undefined, hosts: shown }], { gridPx: 1, heightPx }, 0);
  }, [hosts, servers]);
  const codes = useMemo(() => {
    // The colours span the values of this change, however small they are; single hosts exceed the average of all.
    const max = (change.of === "cluster" ? 2 : 1) * Math.max(change.during, change.before) || 1;
    const scale = { min: Math.min(scaleOf(metric, units, [[change.during, change.before]]).min, max - 1e-9), max };
    return history && codesOf(history, { hosts, cores: [], scale: { ...scale, isPerCore: false, limit: undefined } });
  }, [history, hosts, change]);
  const canvas = useCanvas({ codes, history, layout, live: NO_LIVE_CODES }, useColours());
  const others = current.slice(change.hosts.length).filter((host) => !servers.includes(host));
  const open = (event: MouseEvent) => {
    const host = hosts[hostAt(layout, event.offsetY) ?? -1];
    if (host !== undefined) go(linkToHosts(change, [host]));
  };
  return (
    <Row
      testId="why-hosts"
      title="Which hosts"
      detail={`${metric}, the most different first`}
      heightPx={layout.heightPx}
      reading={
        <>
          <p>
            {metric} changed on {formatCount(change.hosts.length)} of {formatCount(change.measured)} hosts:{" "}
            <a href={linkToHosts(change, change.hosts)}>{shortList(change.hosts)}</a>
          </p>
          {others.length > 0 && (
            <>
              <p>
                The others: <a href={linkToHosts(change, others)}>{shortList(others)}</a>
              </p>
              <p>
                <a
                  href={linkToHosts(
                    change,
                    [change.hosts, others].flatMap((some) => some.slice(0, COMPARED)),
                  )}
                >
                  Compare some of each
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
