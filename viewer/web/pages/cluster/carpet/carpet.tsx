/** All hosts over time, and beside them all hosts at the selected time, in the same order. */

import { useComputed } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { overview } from "../../../data/live.js";
import { BandNames } from "./band-names.jsx";
import { CarpetHead } from "./carpet-head.jsx";
import { CarpetPast } from "./carpet-history.jsx";
import { useColours } from "./colours.js";
import { Collected, HostCard } from "./host-card.jsx";
import { BandCountTexts, HeldCounts, HostCells, useBandCounts } from "./host-cells.jsx";
import type { Band, Room } from "./layout.js";
import { type Carpet, useCarpet } from "./use-carpet.js";
import "./carpet.css";

export interface HostCarpetProps {
  /** Fixed: use a key to show another cluster. */
  readonly cluster: string;
  /** Fills the available height. */
  readonly isOnWall?: boolean;
}

export function HostCarpet({ cluster, isOnWall = false }: HostCarpetProps) {
  const metric = useComputed(() => overview.value?.metric ?? "").value;
  // State of one metric must not be painted as another.
  return <OneMetric key={metric} {...{ cluster, metric, isOnWall }} />;
}

const ROOM: Room = { gridPx: 252 };

function OneMetric({ cluster, metric, isOnWall }: Required<HostCarpetProps> & { readonly metric: string }) {
  const body = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState(ROOM);
  const carpet = useCarpet(cluster, metric, room);
  const colours = useColours();
  useLayoutEffect(() => {
    const element = body.current;
    if (element === null) return;
    const measure = () => {
      const cells = element.querySelector(".host-cells");
      const gridPx = cells?.clientWidth || ROOM.gridPx;
      const heightPx = isOnWall ? element.clientHeight : undefined;
      setRoom((before) => (before.gridPx === gridPx && before.heightPx === heightPx ? before : { gridPx, heightPx }));
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, [carpet === undefined]);
  return (
    <section class="carpet">
      <CarpetHead metric={metric} carpet={carpet} />
      <div ref={body} class="carpet-body">
        {carpet !== undefined && (
          <>
            <BandNames
              layout={carpet.layout}
              hosts={carpet.hosts}
              noteOf={(band) => <BandCounts band={band} carpet={carpet} />}
            />
            <CarpetPast carpet={carpet} colours={colours} />
            <HostCells carpet={carpet} colours={colours} />
            <HostCard carpet={carpet} />
            {!isOnWall && carpet.jobs.length > 0 && <HeldCounts carpet={carpet} />}
          </>
        )}
      </div>
      <Collected cluster={cluster} />
    </section>
  );
}

function BandCounts({ band, carpet }: { band: Band; carpet: Carpet }) {
  return <BandCountTexts {...useBandCounts(band, carpet)} />;
}
