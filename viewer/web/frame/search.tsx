/** The search field: one match opens, several go to Compare. */

import { useComputed } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ClusterColumns } from "../../api/responses.js";
import { clusters, machine } from "../data/clusters.js";
import { overview } from "../data/live.js";
import { usePlaces } from "../data/use-places.js";
import { useRequest } from "../data/use-request.js";
import { Pending } from "../parts/pending.jsx";
import { formatCount } from "../text/numbers.js";
import { go } from "./address.js";
import { askForAlerts, nothingText, search } from "./find.js";
import { askForJobs } from "./search-jobs.js";

const SHOWN_MAX = 12;

/** Loads the racks, which not every page has. */
function AskForRacks({ cluster }: { cluster: ClusterColumns }) {
  usePlaces(cluster.name, cluster.hosts, cluster.layout);
  return null;
}

export function Search() {
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const [isOpen, setOpen] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const [isEntered, setEntered] = useState(false);
  const isAsked = useComputed(() => overview.value !== undefined).value && isOpen;
  const requests = [
    useRequest(isAsked ? "alerts" : undefined, askForAlerts),
    useRequest(isAsked ? `jobs ${text}` : undefined, (signal) => askForJobs(text, signal)),
  ];
  const isSearching = !isAsked || requests.some(({ isLoading }) => isLoading);
  // Jobs are not for everybody.
  const failed = requests.find(({ error, status }) => error !== "" && status !== 401 && status !== 403);
  const all = isOpen ? search(text) : [];
  const found = all.slice(0, SHOWN_MAX);
  const open = (href: string) => {
    setText("");
    setAt(0);
    setOpen(false);
    input.current?.blur();
    go(href);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Escape") open(location.href);
    const by = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (by === 0) return;
    event.preventDefault();
    setAt(Math.min(found.length - 1, Math.max(0, at + by)));
  };
  const chosen = found[at] ?? found[0];
  // Enter waits for a match if there is none yet.
  useEffect(() => {
    if (!isEntered || (chosen === undefined && isSearching && isOpen)) return;
    setEntered(false);
    if (chosen !== undefined) open(chosen.href);
  });
  const what = machine.value === undefined ? "Find host, job, alert or page" : "Find metric, alert or page";
  return (
    <form
      class="search"
      onSubmit={(event) => {
        event.preventDefault();
        setEntered(true);
      }}
    >
      <input
        ref={input}
        type="text"
        enterkeyhint="search"
        data-search=""
        data-testid="search"
        role="combobox"
        aria-label={what}
        aria-expanded={found.length > 0}
        aria-controls="search-found"
        aria-activedescendant={chosen === undefined ? undefined : `found-${found.indexOf(chosen)}`}
        placeholder={what}
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setEntered(false);
          setAt(0);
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
      {/^\s*rack\b/i.test(text) && clusters.value.map((one) => <AskForRacks key={one.name} cluster={one} />)}
      {isOpen && (
        <div class="popup found" id="search-found" role="listbox" onPointerDown={(event) => event.preventDefault()}>
          {found.map(({ href, label, detail }, i) => (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the field has the keys
            <div
              key={href}
              class="cut"
              id={`found-${i}`}
              role="option"
              tabIndex={-1}
              aria-selected={found[i] === chosen}
              data-testid="found"
              onClick={() => open(href)}
            >
              <b>{label}</b> <span class="quiet">{detail}</span>
            </div>
          ))}
          {text.trim() !== "" && (isSearching || failed !== undefined) ? (
            <Pending class="" error={failed?.error ?? ""} retry={failed?.retry} />
          ) : (
            found.length === 0 && <p class="quiet">{nothingText(text)}</p>
          )}
          {all.length > found.length && <p class="quiet">and {formatCount(all.length - found.length)} more</p>}
        </div>
      )}
    </form>
  );
}
