import { useState } from "preact/hooks";
import { linkTo, linkToExplore, navigate } from "../frame/address.js";
import { plural } from "../text/numbers.js";
import { recentViews, rememberView } from "./recent-views.js";
import { type CustomView, getViewKey, type PinnedChart, toViewParameters, withChart } from "./view.js";
import "./pins.css";

const EMPTY_VIEW: CustomView = { title: "", charts: [] };

/** A button that pins a chart to a new or recent custom view. */
export function PinButton({ title, queries, look = "button" }: PinnedChart & { look?: "button" | "link" }) {
  const [isOpen, setOpen] = useState(false);
  const pinTo = (view: CustomView) => {
    const next = withChart(view, { title, queries });
    if (next === undefined) return;
    rememberView(next, view);
    navigate(linkTo("/view", toViewParameters(next)));
  };
  const renderChoice = (view: CustomView, label: string) => (
    <li key={getViewKey(view)}>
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
    // biome-ignore lint/a11y/noStaticElementInteractions: the handlers only close the popup of the button inside
    <span class="pin" onFocusOut={close} onKeyDown={(event) => event.key === "Escape" && setOpen(false)}>
      <button type="button" class={look} aria-expanded={isOpen} data-testid="pin" onClick={() => setOpen(!isOpen)}>
        Pin
      </button>
      {isOpen && (
        <ul class="popup" data-testid="pin-choices">
          {renderChoice(EMPTY_VIEW, "New view")}
          {recentViews.value.map((view) => renderChoice(view, view.title || "Untitled view"))}
        </ul>
      )}
    </span>
  );
}

/**
 * Shows a chart's Explore link and Pin button.
 * @param queries PromQL for the same chart
 */
export function ChartTools({ title, queries }: { title: string; queries: readonly string[] }) {
  return (
    <span class="chart-tools">
      <a href={linkToExplore(queries)} data-testid="explore">
        Explore
      </a>
      <PinButton title={title} queries={queries} look="link" />
    </span>
  );
}
