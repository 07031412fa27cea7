import { useComputed } from "@preact/signals";
import { useMemo, useState } from "preact/hooks";
import { formatValue } from "../../../../../core/chart/units.js";
import { quoteString } from "../../../../../core/promql/parse/literals.js";
import type { Steps } from "../../../../api/chart.js";
import { STATE } from "../../../../api/responses.js";
import { drawLayers } from "../../../../chart/draw.js";
import { buildSelector } from "../../../../chart/strip-query.js";
import { clusters } from "../../../data/clusters.js";
import { useChart } from "../../../data/use-steps.js";
import { linkToHost } from "../../../frame/address.js";
import { getSeriesStyle, LegendSwatch } from "../../../parts/legend-swatch.jsx";
import { Pending } from "../../../parts/pending.jsx";
import { getReadingValue } from "../../../parts/strip-row.jsx";
import { formatCount } from "../../../text/numbers.js";
import { shortenHosts } from "../../../text/shown-hosts.js";
import { plotArea, Row, tickLines } from "../../../time/columns.jsx";
import { nowMs, readingMs, view } from "../../../time/time.js";
import { buildHostPatterns } from "../../compare/chosen-hosts.js";
import { createServerLines, MEASURES, SERVER_METRICS, type ServerLine, selectMostImportant } from "./server-lines.js";
import "./servers.css";

/** Maximum number of rows shown initially; a button reveals the rest. More rows would push the racks off the screen. */
const SHOWN_MAX = 6;
const LINE_PX = 26;

/** Shows a row for each head, login and file server, with its load, disk utilisation and network traffic. */
export function ServerRows({ cluster, servers }: { cluster: string; servers: readonly string[] }) {
  const { data, error, retry } = useChart(
    buildHostPatterns(servers).map((hosts) =>
      buildSelector({ cluster }, [`__name__=~"${SERVER_METRICS.join("|")}"`, `host=~${quoteString(hosts)}`]),
    ),
  );
  const lines = useMemo(
    () => createServerLines(servers, data?.results.flatMap(({ series }) => series) ?? []),
    [servers, data],
  );
  const columns = useComputed(() => clusters.value.find(({ name }) => name === cluster));
  // The cluster's columns change with every new value, but the host states rarely do.
  const states = useComputed(() => columns.value?.states ?? "").value;
  const down = servers.filter((host) => states[columns.peek()?.hosts.indexOf(host) ?? -1] === STATE.down);
  const [showsAll, setShowsAll] = useState(false);
  return (
    <div class="servers">
      <div class="row">
        <h2 class="row-name">Servers</h2>
        <p>
          {servers.length > SHOWN_MAX && (
            <button type="button" class="link" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
              {showsAll ? "Show only the busiest" : `Show all ${formatCount(servers.length)} servers`}
            </button>
          )}
        </p>
        <div class="reading">
          <p class="server-values quiet">
            {MEASURES.map(({ label, colour, shape }) => (
              <span key={label}>
                <LegendSwatch colour={colour} shape={shape} /> {label}
              </span>
            ))}
          </p>
        </div>
      </div>
      {(showsAll ? lines : selectMostImportant(lines, down, SHOWN_MAX)).map((line) => (
        <Row
          key={line.host}
          testId="server"
          title={<a href={linkToHost(cluster, line.host)}>{shortenHosts(line.host)}</a>}
          heightPx={LINE_PX}
          reading={<Values line={line} steps={data} isDown={down.includes(line.host)} />}
        >
          {data === undefined ? (
            <Pending class="strip-note" error={error} retry={retry} />
          ) : (
            <Lines line={line} steps={data} />
          )}
        </Row>
      ))}
    </div>
  );
}

/**
 * Plots a server's measures, each on its own scale. Screen readers read the values beside the chart instead; those
 * values follow the cursor.
 */
function Lines({ line, steps }: { line: ServerLine; steps: Steps }) {
  const { widthPx } = plotArea.value;
  const options = { ...view.value, steps, nowMs: nowMs(), widthPx, heightPx: LINE_PX, units: "" };
  const paths = line.measures.flatMap((measure) =>
    measure ? drawLayers([measure.layer], { ...options, whole: measure.whole }).layers : [],
  );
  return (
    <svg class="strip" width={widthPx} height={LINE_PX} aria-hidden="true">
      <path class="grid" d={tickLines.value} />
      {paths.reverse().map(({ label, colour, shape, area, line }) => (
        <g key={label} style={getSeriesStyle(colour)}>
          <path class={shape} d={area || line} />
        </g>
      ))}
    </svg>
  );
}

function Values({ line, steps, isDown }: { line: ServerLine; steps: Steps | undefined; isDown: boolean }) {
  if (isDown && readingMs.value === undefined) return <p data-tone="critical">down</p>;
  return (
    <p class="server-values">
      {MEASURES.map(({ label, units }, i) => {
        const layer = line.measures[i]?.layer;
        return (
          <b key={label}>
            <span class="hidden">{label} </span>
            {formatValue(layer && getReadingValue(layer, steps), units)}
          </b>
        );
      })}
    </p>
  );
}
