import { useComputed } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ClusterColumns } from "../../api/responses.js";
import { clusters, machine } from "../data/clusters.js";
import { overview } from "../data/live.js";
import { useHostLocations } from "../data/use-host-locations.js";
import { useRequest } from "../data/use-request.js";
import { Pending } from "../parts/pending.jsx";
import { formatCount } from "../text/numbers.js";
import { navigate } from "./address.js";
import { formatNoResults, loadAlerts, search } from "./find.js";
import { loadJobs } from "./search-jobs.js";

const SHOWN_MAX = 12;

/** Loads rack data for the search, because not every page loads it. */
function RackLoader({ cluster }: { cluster: ClusterColumns }) {
  useHostLocations(cluster.name, cluster.hosts, cluster.layout);
  return null;
}

/** The search field. A single matching host opens directly; several open in Compare. */
export function Search() {
  const [text, setText] = useState("");
  const [selectedIndex, setSelectedIndex] = useState(0);
  const [isOpen, setOpen] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const [isSubmitted, setSubmitted] = useState(false);
  const shouldLoad = useComputed(() => overview.value !== undefined).value && isOpen;
  const requests = [
    useRequest(shouldLoad ? "alerts" : undefined, loadAlerts),
    useRequest(shouldLoad ? `jobs ${text}` : undefined, (signal) => loadJobs(text, signal)),
  ];
  const isSearching = !shouldLoad || requests.some(({ isLoading }) => isLoading);
  // Ignore permission errors, because not every user is allowed to see jobs.
  const failed = requests.find(({ error, status }) => error !== "" && status !== 401 && status !== 403);
  const all = isOpen ? search(text) : [];
  const results = all.slice(0, SHOWN_MAX);
  const open = (href: string) => {
    setText("");
    setSelectedIndex(0);
    setOpen(false);
    input.current?.blur();
    navigate(href);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Escape") open(location.href);
    const delta = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (delta === 0) return;
    event.preventDefault();
    setSelectedIndex(Math.min(results.length - 1, Math.max(0, selectedIndex + delta)));
  };
  const chosen = results[selectedIndex] ?? results[0];
  // If there are no matches yet when Enter is pressed, wait for one to arrive.
  useEffect(() => {
    if (!isSubmitted || (chosen === undefined && isSearching && isOpen)) return;
    setSubmitted(false);
    if (chosen !== undefined) open(chosen.href);
  });
  const prompt = machine.value === undefined ? "Find host, job, alert or page" : "Find metric, alert or page";
  return (
    <form
      class="search"
      onSubmit={(event) => {
        event.preventDefault();
        setSubmitted(true);
      }}
    >
      <input
        ref={input}
        type="text"
        enterkeyhint="search"
        data-search=""
        data-testid="search"
        role="combobox"
        aria-label={prompt}
        aria-expanded={results.length > 0}
        aria-controls="search-found"
        aria-activedescendant={chosen === undefined ? undefined : `found-${results.indexOf(chosen)}`}
        placeholder={prompt}
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setSubmitted(false);
          setSelectedIndex(0);
          setOpen(true);
        }}
        onFocus={() => setOpen(true)}
        onBlur={() => setOpen(false)}
        onKeyDown={onKeyDown}
      />
      <kbd>/</kbd>
      <svg viewBox="0 0 16 16" width="18" height="18" aria-hidden="true">
        <path d="M11 11l4 4M2 7a5 5 0 1 0 10 0a5 5 0 1 0-10 0" />
      </svg>
      {/^\s*rack\b/i.test(text) && clusters.value.map((cluster) => <RackLoader key={cluster.name} cluster={cluster} />)}
      {isOpen && (
        <div class="popup found" id="search-found" role="listbox" onPointerDown={(event) => event.preventDefault()}>
          {results.map(({ href, label, detail }, i) => (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the input handles the keys
            <div
              key={href}
              class="cut"
              id={`found-${i}`}
              role="option"
              tabIndex={-1}
              aria-selected={results[i] === chosen}
              data-testid="found"
              onClick={() => open(href)}
            >
              <b>{label}</b> <span class="quiet">{detail}</span>
            </div>
          ))}
          {text.trim() !== "" && (isSearching || failed !== undefined) ? (
            <Pending class="" error={failed?.error ?? ""} retry={failed?.retry} />
          ) : (
            results.length === 0 && <p class="quiet">{formatNoResults(text)}</p>
          )}
          {all.length > results.length && <p class="quiet">and {formatCount(all.length - results.length)} more</p>}
        </div>
      )}
    </form>
  );
}
