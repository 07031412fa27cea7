import { getRunbookPath, substituteHost } from "../../../../core/model/alerts/runbook.js";
import type { RunbooksResponse } from "../../../api/responses.js";
import { getRunbooks } from "../../data/api.js";
import { useIsUnexpected } from "../../data/use-is-unexpected.js";
import { useRequest } from "../../data/use-request.js";
import { address, getParameter, linkTo } from "../../frame/address.js";
import { NotFoundPage } from "../../frame/not-found.jsx";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import "./runbook.css";

/**
 * Shows the runbook for a built-in trigger, for example at `/runbooks/host-down?host=cn042`. Runbooks are in English,
 * like the commands in them.
 */
export function RunbookPage() {
  const [, name] = address.value.path;
  const { response, error, retry } = useRequest(name ?? "", (signal) => getRunbooks(name, signal));
  const host = getParameter("host") ?? "";
  const isUnexpected = useIsUnexpected(host);
  if (response === undefined) return <Pending error={error} retry={retry} />;
  if (name === undefined) return <AllRunbooks runbooks={response.runbooks} />;
  const text = response.runbooks[0]?.text;
  if (text === undefined) return <NotFoundPage what="page" />;
  return (
    <article class="runbook" data-testid="runbook">
      {substituteHost(text, isUnexpected ? "" : host)
        .trimEnd()
        .split("\n\n")
        .map((block) => (
          <Block key={block} text={block} />
        ))}
    </article>
  );
}

/** Renders the subset of Markdown that runbooks use: headings, paragraphs, commands and inline code. */
function Block({ text }: { text: string }) {
  if (text.startsWith("# ")) return <h1>{text.slice(2)}</h1>;
  if (text.startsWith("## ")) return <h2>{text.slice(3)}</h2>;
  if (text.startsWith("    ")) return <Copyable text={text.trim()} label="Command" />;
  return <p>{text.split("`").map((part, i) => (i % 2 === 0 ? part : <code key={part}>{part}</code>))}</p>;
}

function AllRunbooks({ runbooks }: RunbooksResponse) {
  return (
    <article class="runbook" data-testid="runbook">
      <h1>Runbooks</h1>
      <dl>
        {runbooks.map(({ name, text }) => (
          <div key={name}>
            <dt>
              <a href={linkTo(getRunbookPath(name))}>{name}</a>
            </dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
    </article>
  );
}
