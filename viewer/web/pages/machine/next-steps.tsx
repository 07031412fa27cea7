/** What to do next, with texts to copy. Each step can be closed, and it disappears once it is done. */
import { useState } from "preact/hooks";
import { Copyable } from "../../parts/copyable.jsx";
import { isHere } from "./machine-now.jsx";
import { CLUSTER_FILE, MAIL_FILE, START_FOR_ALL, START_WITH_FILE } from "./steps.js";

/** @param receivers number of configured receivers of notifications */
export function NextSteps({ receivers }: { receivers: number }) {
  const [closed, setClosed] = useState(readClosed);
  const close = (id: string) => {
    const next = [...closed, id];
    setClosed(next);
    writeClosed(next);
  };
  const asFile = `Save it as grate.yaml, then run ${START_WITH_FILE}.`;
  const steps = [
    {
      id: "cluster",
      title: "Watch a whole cluster",
      text: "Enter one host that runs Ganglia's gmond; the others appear automatically.",
      note: asFile,
      code: CLUSTER_FILE,
      isDone: false,
    },
    {
      id: "mail",
      title: "Get an email when an alert fires",
      text: "Enter a mail server and the recipients.",
      note: asFile,
      code: MAIL_FILE,
      isDone: receivers > 0,
    },
    {
      id: "listen",
      title: "Open it from other machines",
      text: "So far only this machine can. There are no accounts: anyone who can open the page sees everything.",
      note: "",
      code: START_FOR_ALL,
      isDone: !isHere,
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

const KEY = "grate.steps-closed";

/** Browsers may not allow any storage. */
function readClosed(): string[] {
  try {
    return (localStorage.getItem(KEY) ?? "").split(" ");
  } catch {
    return [];
  }
}

function writeClosed(ids: readonly string[]): void {
  try {
    localStorage.setItem(KEY, ids.join(" ").trim());
  } catch {
    // Closed steps then reappear on the next page.
  }
}
