import { useComputed } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { overview } from "../../../data/live.js";
import { BandNames } from "./band-names.jsx";
import { CarpetHead } from "./carpet-head.jsx";
import { CarpetHistory } from "./carpet-history.jsx";
import { useColours } from "./colours.js";
import { HostCard, HostSelectionBar } from "./host-card.jsx";
import { AllocationCounts, BandCountLabels, HostCells, useBandCounts } from "./host-cells.jsx";
import type { AvailableSpace, Band } from "./layout.js";
import { type Carpet, useCarpet } from "./use-carpet.js";
import "./carpet.css";

export interface HostCarpetProps {
  /** The cluster name. It must not change; to show another cluster, remount the component with a different key. */
  readonly cluster: string;
  /** Whether to fill the available height. */
  readonly isOnWall?: boolean;
}

/**
 * Shows the history of all hosts. Next to the history, each host's state at the selected time is shown in the same
 * order.
 */
export function HostCarpet({ cluster, isOnWall = false }: HostCarpetProps) {
  const metric = useComputed(() => overview.value?.metric ?? "").value;
  // The key prevents state from the previous metric from being painted for the new one.
  return <MetricCarpet key={metric} cluster={cluster} metric={metric} isOnWall={isOnWall} />;
}

const DEFAULT_ROOM: AvailableSpace = { gridPx: 252 };

function MetricCarpet({ cluster, metric, isOnWall }: Required<HostCarpetProps> & { readonly metric: string }) {
  const body = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState(DEFAULT_ROOM);
  const carpet = useCarpet(cluster, metric, room);
  const colours = useColours();
  useLayoutEffect(() => {
    const element = body.current;
    if (element === null) return;
    const measure = () => {
      const cells = element.querySelector(".host-cells");
      const gridPx = cells?.clientWidth || DEFAULT_ROOM.gridPx;
      const heightPx = isOnWall ? element.clientHeight : undefined;
      setRoom((previous) =>
        previous.gridPx === gridPx && previous.heightPx === heightPx ? previous : { gridPx, heightPx },
      );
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
              renderNote={(band) => <BandCounts band={band} carpet={carpet} />}
            />
            <CarpetHistory carpet={carpet} colours={colours} />
            <HostCells carpet={carpet} colours={colours} />
            <HostCard carpet={carpet} />
            {!isOnWall && carpet.jobs.length > 0 && <AllocationCounts carpet={carpet} />}
          </>
        )}
      </div>
      <HostSelectionBar cluster={cluster} />
    </section>
  );
}

function BandCounts({ band, carpet }: { band: Band; carpet: Carpet }) {
  return <BandCountLabels {...useBandCounts(band, carpet)} />;
}
