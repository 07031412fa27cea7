import { useState } from "preact/hooks";
import { Copyable } from "../../parts/copyable.jsx";
import { isLocal } from "./machine-now.jsx";
import { CLUSTER_CONFIG, MAIL_CONFIG, START_PUBLIC_COMMAND, START_WITH_CONFIG_COMMAND } from "./steps.js";

/**
 * Suggests what to do next, with snippets to copy. Each step can be dismissed, and disappears once it is done.
 * @param receivers the number of configured notification receivers
 */
export function NextSteps({ receivers }: { receivers: number }) {
  const [closed, setClosed] = useState(readDismissedSteps);
  const close = (id: string) => {
    const next = [...closed, id];
    setClosed(next);
    writeClosed(next);
  };
  const saveNote = `Save it as grate.yaml, then run ${START_WITH_CONFIG_COMMAND}.`;
  const steps = [
    {
      id: "cluster",
      title: "Watch a whole cluster",
      text: "Enter one host that runs Ganglia's gmond; the others appear automatically.",
      note: saveNote,
      code: CLUSTER_CONFIG,
      isDone: false,
    },
    {
      id: "mail",
      title: "Get an email when an alert fires",
      text: "Enter a mail server and the recipients.",
      note: saveNote,
      code: MAIL_CONFIG,
      isDone: receivers > 0,
    },
    {
      id: "listen",
      title: "Access Grate from other machines",
      text: "Currently, only this machine can connect. By default, anyone who can reach the page can view it without signing in; making changes requires signing in.",
      note: "",
      code: START_PUBLIC_COMMAND,
      isDone: !isLocal,
    },
  ].filter(({ id, isDone }) => !isDone && !closed.includes(id));
  if (steps.length === 0) return null;
  return (
    <section class="next-steps" data-testid="next-steps">
      <h2>Next</h2>
      <div>
        {steps.map(({ id, title, text, note, code }) => (
          <section key={id} class="next-step" data-testid="next-step">
            <h3>{title}</h3>
            <button type="button" class="link" aria-label={`Close: ${title}`} onClick={() => close(id)}>
              ×
            </button>
            <p class="quiet">{text}</p>
            <Copyable text={code} label={title} />
            {note !== "" && <p class="quiet">{note}</p>}
          </section>
        ))}
      </div>
    </section>
  );
}

const STORAGE_KEY = "grate.steps-closed";

/** Reads the IDs of the dismissed steps. The browser may block storage. */
function readDismissedSteps(): string[] {
  try {
    return (localStorage.getItem(STORAGE_KEY) ?? "").split(" ");
  } catch {
    return [];
  }
}

function writeClosed(ids: readonly string[]): void {
  try {
    localStorage.setItem(STORAGE_KEY, ids.join(" ").trim());
  } catch {
    // Without storage, dismissed steps reappear on the next page.
  }
}
