import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { foldHosts } from "../../../../../core/model/hosts/host-list.js";
import { abbreviateNames } from "../../../text/abbreviations.js";
import { shortenHosts } from "../../../text/shown-hosts.js";
import { px } from "../../../time/columns.jsx";
import { formatRackTitle } from "./blocks.js";
import type { Band, Layout } from "./layout.js";

/** Height of a line of text, and the maximum number of characters per line (chosen to fit on the wall display). */
const TEXT_PX = 17;
const LINE_LENGTH = 18;
/** Maximum length of a rack name in a label such as "Rack <name> 12 down", and the maximum length on phones. */
const RACK_LENGTH = 10;
const PHONE_RACK_LENGTH = 3;

interface Props {
  readonly layout: Layout;
  readonly hosts: readonly string[];
  /** Renders up to two short lines after the name. */
  readonly renderNote?: (band: Band) => ComponentChildren;
}

/** The left column of a carpet: the name of each rack, and its hosts if there is room. */
export function BandNames({ layout: { bands }, hosts, renderNote }: Props) {
  const labels = useMemo(() => {
    const racks = bands.map(({ rack = "" }) => rack);
    const [brief, tiny] = [abbreviateNames(racks, RACK_LENGTH), abbreviateNames(racks, PHONE_RACK_LENGTH)];
    return bands.flatMap((band) => {
      const { rack, namePx } = band;
      if (namePx === 0) return [];
      const list = shortenHosts(foldHosts(band.hosts.map((host) => hosts[host] ?? "")));
      const hasList = namePx >= TEXT_PX * (2 + Math.ceil(list.length / LINE_LENGTH));
      const title = formatRackTitle(brief.get(rack ?? "") ?? rack);
      return { band, title, short: tiny.get(rack ?? "")?.replace(/^…|…$/g, "") ?? rack, list: hasList && list };
    });
  }, [bands, hosts]);
  return (
    <div class="band-names">
      {labels.map(({ band, title, short, list }) => (
        <div
          key={band.rack}
          class="band-name"
          title={band.rack}
          data-low={band.namePx < 3 * TEXT_PX ? "" : undefined}
          style={{ top: px(band.topPx), height: px(band.namePx) }}
        >
          <h2 class="cut">
            <span class="on-desk">{title}</span>
            <span class="on-phone">{short}</span>
          </h2>
          {renderNote?.(band)}
          {list !== false && <p class="quiet">{list}</p>}
        </div>
      ))}
    </div>
  );
}
