/** What to do about a built-in trigger: `/runbooks/host-down?host=cn042`. The texts are English, like the commands in them. */
import { aboutHost, runbookPath } from "../../../../core/model/alerts/runbook.js";
import type { RunbooksAnswer } from "../../../api/responses.js";
import { getRunbooks } from "../../data/api.js";
import { useRequest } from "../../data/use-request.js";
import { address, linkTo, parameter } from "../../frame/address.js";
import { NotFoundPage } from "../../frame/not-found.jsx";
import { Copyable } from "../../parts/copyable.jsx";
import { Pending } from "../../parts/pending.jsx";
import "./runbook.css";

export function RunbookPage() {
  const [, name] = address.value.path;
  const { answer, error, retry } = useRequest(name ?? "", (signal) => getRunbooks(name, signal));
  if (answer === undefined) return <Pending error={error} retry={retry} />;
  if (name === undefined) return <AllRunbooks runbooks={answer.runbooks} />;
  const text = answer.runbooks[0]?.text;
  if (text === undefined) return <NotFoundPage what="page" />;
  return (
    <article class="runbook" data-testid="runbook">
      {aboutHost(text, parameter("host") ?? "")
        .trimEnd()
        .split("\n\n")
        .map((block) => (
          <Block key={block} text={block} />
        ))}
    </article>
  );
}

/** The parts of Markdown that runbooks use: headings, paragraphs, commands and inline code. */
function Block({ text }: { text: string }) {
  if (text.startsWith("# ")) return <h1>{text.slice(2)}</h1>;
  if (text.startsWith("## ")) return <h2>{text.slice(3)}</h2>;
  if (text.startsWith("    ")) return <Copyable text={text.trim()} label="Command" />;
  return <p>{text.split("`").map((part, i) => (i % 2 === 0 ? part : <code key={part}>{part}</code>))}</p>;
}

function AllRunbooks({ runbooks }: RunbooksAnswer) {
  return (
    <article class="runbook" data-testid="runbook">
      <h1>Runbooks</h1>
      <dl>
        {runbooks.map(({ name, text }) => (
          <div key={name}>
            <dt>
              <a href={linkTo(runbookPath(name))}>{name}</a>
            </dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
    </article>
  );
}
