/** The left column of a carpet: the name of each rack, and its hosts if there is room. */
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { foldHosts } from "../../../../../core/model/hosts/host-list.js";
import { abbreviations } from "../../../text/abbreviations.js";
import { shownHosts } from "../../../text/shown-hosts.js";
import { px } from "../../../time/columns.jsx";
import { rackTitle } from "./blocks.js";
import type { Band, Layout } from "./layout.js";

/** Height of a line of text, and the letters that fit on it even on the wall display. */
const TEXT_PX = 17;
const LINE_LENGTH = 18;
/** Letters of a rack's name: between "Rack" and "12 down", and on a phone. */
const RACK_LENGTH = 10;
const PHONE_LENGTH = 3;

interface Props {
  readonly layout: Layout;
  readonly hosts: readonly string[];
  /** Up to two short lines after the name. */
  readonly noteOf?: (band: Band) => ComponentChildren;
}

export function BandNames({ layout: { bands }, hosts, noteOf }: Props) {
  const named = useMemo(() => {
    const racks = bands.map(({ rack = "" }) => rack);
    const [brief, tiny] = [abbreviations(racks, RACK_LENGTH), abbreviations(racks, PHONE_LENGTH)];
    return bands.flatMap((band) => {
      const { rack, namePx } = band;
      if (namePx === 0) return [];
      const list = shownHosts(foldHosts(band.hosts.map((host) => hosts[host] ?? "")));
      const hasList = namePx >= TEXT_PX * (2 + Math.ceil(list.length / LINE_LENGTH));
      const title = rackTitle(brief.get(rack ?? "") ?? rack);
      return { band, title, short: tiny.get(rack ?? "")?.replace(/^…|…$/g, "") ?? rack, list: hasList && list };
    });
  }, [bands, hosts]);
  return (
    <div class="band-names">
      {named.map(({ band, title, short, list }) => (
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
          {noteOf?.(band)}
          {list !== false && <p class="quiet">{list}</p>}
        </div>
      ))}
    </div>
  );
}
