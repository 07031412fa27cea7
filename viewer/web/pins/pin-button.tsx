/** Pins a chart to a custom view: a new one, or a recent one. */
import { useState } from "preact/hooks";
import { exploreLink, go, linkTo } from "../frame/address.js";
import { plural } from "../text/numbers.js";
import { recentViews, remember } from "./recent-views.js";
import { type OwnView, type PinnedChart, viewKey, viewParameters, withChart } from "./view.js";
import "./pins.css";

const NEW: OwnView = { title: "", charts: [] };

export function PinButton({ title, queries, look = "button" }: PinnedChart & { look?: "button" | "link" }) {
  const [isOpen, setOpen] = useState(false);
  const pinTo = (view: OwnView) => {
    const next = withChart(view, { title, queries });
    if (next === undefined) return;
    remember(next, view);
    go(linkTo("/view", viewParameters(next)));
  };
  const choice = (view: OwnView, label: string) => (
    <li key={viewKey(view)}>
      <button
        type="button"
        class="link"
        disabled={withChart(view, { title, queries }) === undefined}
        onClick={() => pinTo(view)}
      >
        {label}
      </button>{" "}
      {view.charts.length > 0 && <span class="quiet">{plural(view.charts.length, "chart")}</span>}
    </li>
  );
  const close = (event: FocusEvent) => {
    const { currentTarget, relatedTarget } = event;
    if (!(currentTarget as Element).contains(relatedTarget as Node | null)) setOpen(false);
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: it closes what its button has opened
    <span class="pin" onFocusOut={close} onKeyDown={(event) => event.key === "Escape" && setOpen(false)}>
      <button type="button" class={look} aria-expanded={isOpen} data-testid="pin" onClick={() => setOpen(!isOpen)}>
        Pin
      </button>
      {isOpen && (
        <ul class="popup" data-testid="pin-choices">
          {choice(NEW, "New view")}
          {recentViews.value.map((view) => choice(view, view.title || "View without a title"))}
        </ul>
      )}
    </span>
  );
}

/** @param queries PromQL for the same chart */
export function ChartTools({ title, queries }: { title: string; queries: readonly string[] }) {
  return (
    <span class="chart-tools">
      <a href={exploreLink(queries)} data-testid="explore">
        Explore
      </a>
      <PinButton title={title} queries={queries} look="link" />
    </span>
  );
}
