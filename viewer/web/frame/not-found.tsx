import { linkTo } from "./address.js";

/** The page shown for an unknown path or host, with links to pages that exist. */
export function NotFoundPage({ what, detail }: { what: "page" | "host"; detail?: string }) {
  return (
    <section class="empty" data-testid="not-found">
      <h1>{what === "page" ? "Page not found" : "Host not found"}</h1>
      {detail !== undefined && <p>{detail}</p>}
      <p>
        <a href={linkTo("/")}>All hosts</a> · <a href={linkTo("/alerts")}>All alerts</a>
      </p>
    </section>
  );
}
