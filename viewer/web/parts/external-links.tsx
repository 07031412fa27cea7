import { buildLinks, type LinkTarget } from "../../../core/model/alerts/links.js";
import { overview } from "../data/live.js";
import { useIsUnexpected } from "../data/use-is-unexpected.js";
import { shortenHosts } from "../text/shown-hosts.js";
import "./outside-links.css";

interface Props {
  readonly target: LinkTarget;
  /** Whether this is the first of several hosts. If so, the host name is shown before the links. */
  readonly isFirst?: boolean;
}

/** Shows the configured links to external systems, such as logs or an inventory, for a given host and time. */
export function ExternalLinks({ target, isFirst = false }: Props) {
  const templates = overview.value?.links ?? {};
  const isUnexpected = useIsUnexpected(Object.keys(templates).length === 0 ? "" : target.host, target.cluster);
  const links = buildLinks(templates, isUnexpected ? { ...target, host: "" } : target);
  if (links.length === 0) return null;
  return (
    <nav class="flow outside-links" aria-label="Other systems" data-testid="outside-links">
      {isFirst && <span class="quiet">{shortenHosts(target.host)}</span>}
      {links.map(({ name, url }) => (
        <a key={name} href={url} target="_blank" rel="noreferrer">
          {name}
        </a>
      ))}
    </nav>
  );
}
