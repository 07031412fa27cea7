/** A line for each head, login and file server: load, disk utilisation and network. */

import { useComputed } from "@preact/signals";
import { useMemo, useState } from "preact/hooks";
import { formatValue } from "../../../../../core/chart/units.js";
import { quoted } from "../../../../../core/promql/parse/literals.js";
import type { Steps } from "../../../../api/chart.js";
import { STATE } from "../../../../api/responses.js";
import { drawLayers } from "../../../../chart/draw.js";
import { selector } from "../../../../chart/strip-query.js";
import { clusters } from "../../../data/clusters.js";
import { useChart } from "../../../data/use-steps.js";
import { linkToHost } from "../../../frame/address.js";
import { Key, seriesStyle } from "../../../parts/key.jsx";
import { Pending } from "../../../parts/pending.jsx";
import { valueAt } from "../../../parts/strip-row.jsx";
import { formatCount } from "../../../text/numbers.js";
import { shownHosts } from "../../../text/shown-hosts.js";
import { past, Row, tickLines } from "../../../time/columns.jsx";
import { nowMs, readingMs, view } from "../../../time/time.js";
import { hostExpressions } from "../../compare/chosen-hosts.js";
import { MEASURES, mostImportant, SERVER_METRICS, type ServerLine, serverLines } from "./server-lines.js";
import "./servers.css";

/** More would push the racks off the screen; a button shows the others. */
const SHOWN_MAX = 6;
const LINE_PX = 26;

export function ServerRows({ cluster, servers }: { cluster: string; servers: readonly string[] }) {
  const { data, error, retry } = useChart(
    hostExpressions(servers).map((hosts) =>
      selector({ cluster }, [`__name__=~"${SERVER_METRICS.join("|")}"`, `host=~${quoted(hosts)}`]),
    ),
  );
  const lines = useMemo(
    () => serverLines(servers, data?.results.flatMap(({ series }) => series) ?? []),
    [servers, data],
  );
  const columns = useComputed(() => clusters.value.find(({ name }) => name === cluster));
  // The hosts change with every value, their states rarely.
  const states = useComputed(() => columns.value?.states ?? "").value;
  const down = servers.filter((host) => states[columns.peek()?.hosts.indexOf(host) ?? -1] === STATE.down);
  const [isAll, setAll] = useState(false);
  return (
    <div class="servers">
      <div class="row">
        <h2 class="row-name">Servers</h2>
        <p>
          {servers.length > SHOWN_MAX && (
            <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
              {isAll ? "Show only the busiest" : `The busiest of ${formatCount(servers.length)}: show all`}
            </button>
          )}
        </p>
        <div class="reading">
          <p class="server-values quiet">
            {MEASURES.map(({ label, colour, shape }) => (
              <span key={label}>
                <Key colour={colour} shape={shape} /> {label}
              </span>
            ))}
          </p>
        </div>
      </div>
      {(isAll ? lines : mostImportant(lines, down, SHOWN_MAX)).map((line) => (
        <Row
          key={line.host}
          testId="server"
          title={<a href={linkToHost(cluster, line.host)}>{shownHosts(line.host)}</a>}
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

/** Each measure has its own scale. Screen readers get the values beside it, which follow the cursor. */
function Lines({ line, steps }: { line: ServerLine; steps: Steps }) {
  const { widthPx } = past.value;
  const options = { ...view.value, steps, nowMs: nowMs(), widthPx, heightPx: LINE_PX, units: "" };
  const drawn = line.measures.flatMap((one) =>
    one ? drawLayers([one.layer], { ...options, whole: one.whole }).layers : [],
  );
  return (
    <svg class="strip" width={widthPx} height={LINE_PX} aria-hidden="true">
      <path class="grid" d={tickLines.value} />
      {drawn.reverse().map(({ label, colour, shape, area, line }) => (
        <g key={label} style={seriesStyle(colour)}>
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
            {formatValue(layer && valueAt(layer, steps), units)}
          </b>
        );
      })}
    </p>
  );
}
