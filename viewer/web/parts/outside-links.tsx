/** Links to logs, an inventory and other systems in the configuration, for a host and a time. */
import { type LinkTarget, linksTo } from "../../../core/model/alerts/links.js";
import { overview } from "../data/live.js";
import { shownHosts } from "../text/shown-hosts.js";
import "./outside-links.css";

interface Props {
  readonly target: LinkTarget;
  /** The host is the first of several, so its name must be shown. */
  readonly isFirst?: boolean;
}

export function OutsideLinks({ target, isFirst = false }: Props) {
  const links = linksTo(overview.value?.links ?? {}, target);
  if (links.length === 0) return null;
  return (
    <nav class="flow outside-links" aria-label="Other systems" data-testid="outside-links">
      {isFirst && <span class="quiet">{shownHosts(target.host)}</span>}
      {links.map(({ name, url }) => (
        <a key={name} href={url} target="_blank" rel="noreferrer">
          {name}
        </a>
      ))}
    </nav>
  );
}
