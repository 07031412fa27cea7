/** Converts a notification to an email for nodemailer, with plain text, HTML and charts. */
import type { Notification } from "../../state/incident.js";
import { CHART_WIDTH, type Chart, drawCharts } from "../chart/charts.js";
import { describeReport, type Fact, formatHeadline, type ReportFacts, type Site, sortReports } from "../facts.js";
import { ENDED_COLOR, escapeHtml, SEVERITY_COLORS, SEVERITY_TEXT_COLORS } from "../html.js";
import type { ReceiverContext } from "../receiver.js";
import { formatClosingLines, formatNotification, REPORTS_SHOWN_MAX } from "../text.js";

interface Addresses {
  readonly from: string;
  readonly to: readonly string[];
}

/**
 * Builds the email for a notification, including its charts and threading headers.
 * @param recipients the recipients who have not received it yet
 */
export async function buildMail(
  notification: Notification,
  { from, to }: Addresses,
  recipients: readonly string[],
  context: ReceiverContext,
) {
  const { id, createdMs } = notification;
  const { subject, body } = formatNotification(notification, context.site);
  const charts = await drawCharts(notification, context);
  const domain = from.slice(from.lastIndexOf("@") + 1);
  return {
    from,
    to: [...to],
    // Recipients who already received the email still appear in the header, but are omitted from the envelope.
    envelope: { from, to: [...recipients] },
    subject,
    text: body,
    html: renderMailHtml(notification, context.site, charts),
    attachments: [...charts].map(([incident, { png }]) => ({
      cid: getContentId(incident),
      filename: `${incident}.png`,
      content: png,
      contentDisposition: "inline" as const,
    })),
    date: new Date(createdMs),
    messageId: formatMessageId(id, domain),
    ...getThreadHeaders(notification, domain),
    headers: { "Auto-Submitted": "auto-generated", "X-Grate-Notification": id },
  };
}

/** Returns the headers that make email clients show an incident's emails as one thread. */
function getThreadHeaders({ id, thread }: Notification, domain: string) {
  if (thread === id) return {};
  const first = formatMessageId(thread, domain);
  return { inReplyTo: first, references: [first] };
}

/**
 * Formats the Message-ID. It is stable across retries, so that recipients and email clients can recognize duplicates.
 */
function formatMessageId(notificationId: string, domain: string): string {
  return `<${notificationId}@grate.${domain}>`;
}

/**
 * Style sheet with the dark mode colors, ignored by clients without dark mode. Email clients have limited CSS support,
 * so the layout uses a single column and the light colors are set inline.
 */
const STYLE = `
:root { color-scheme: light dark; supported-color-schemes: light dark }
@media (prefers-color-scheme: dark) {
  .page { background: #12171e !important; color: #e4e9ee !important }
  .card { background: #1a212a !important; border-right-color: #2c3642 !important; border-bottom-color: #2c3642 !important; border-left-color: #2c3642 !important }
  .quiet { color: #9aa7b5 !important }
  .line { border-color: #2c3642 !important }
  .code { background: #232c37 !important; color: #e4e9ee !important }
  a { color: #5fb8d3 !important }
  .critical { color: #ff8f85 !important }
  .warning { color: #f2b34d !important }
  .info { color: #8dbdf5 !important }
  .over { color: #6bcf95 !important }
}`;

const FONT = "font-family: -apple-system, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, sans-serif";
const MONO = "font-family: ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace; font-size: 13px";
/** Maximum display width of a chart. At a larger size, its numbers would be bigger than the body text. */
const IMAGE_WIDTH_MAX = 480;

const PARAGRAPH = "margin: 0 0 12px";

/**
 * Renders the HTML part of an email.
 * @param charts the charts, keyed by incident; `getContentId` identifies the MIME part that contains each chart
 */
export function renderMailHtml(notification: Notification, site: Site, charts: ReadonlyMap<string, Chart>): string {
  const { letter: plainMessage } = notification;
  const { included } = sortReports(notification);
  const cards =
    plainMessage === undefined
      ? included
          .slice(0, REPORTS_SHOWN_MAX)
          .map((report) =>
            renderIncidentCard(describeReport(report, site), report.incident, charts.get(report.incident)),
          )
      : [
          renderCard(
            "",
            `<pre style="${MONO}; white-space: pre-wrap; margin: 0 0 10px">${escapeHtml(plainMessage.body)}</pre>`,
          ),
        ];
  const head =
    included.length !== 1 && plainMessage === undefined
      ? [`<h1 style="font-size: 20px; ${PARAGRAPH}">${escapeHtml(formatHeadline(notification))}</h1>`]
      : [];
  const footer = formatClosingLines(notification).map(
    (line) => `<p class="quiet" style="color: #566270; ${PARAGRAPH}">${escapeHtml(line)}</p>`,
  );
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(formatHeadline(notification))}</title>
<style>${STYLE}
</style>
</head>
<body class="page" style="margin: 0; background: #f5f7f9; color: #18212b">
<div style="max-width: 600px; margin: 0 auto; padding: 16px 12px; ${FONT}; font-size: 15px; line-height: 1.5; overflow-wrap: anywhere">
${[...head, ...cards, ...footer].join("\n")}
</div>
</body>
</html>
`;
}

/** Returns the Content-ID of an incident's chart. */
function getContentId(incident: string): string {
  return `${incident}@grate`;
}

function renderCard(color: string, content: string): string {
  const top = color === "" ? "" : `; border-top: 4px solid ${color}`;
  return `<div class="card" style="background: #ffffff; border: 1px solid #d9dfe6${top}; border-radius: 6px; padding: 16px 18px 6px; margin: 0 0 14px">${content}</div>`;
}

function renderIncidentCard(report: ReportFacts, incident: string, chart: Chart | undefined): string {
  const { status, about, severity, isOver, sentence, notes, description, alerts, more, facts, advice, page } = report;
  const color = isOver ? ENDED_COLOR : SEVERITY_COLORS[severity];
  const rows = [
    ...alerts.map(({ subject, state }) => renderRow(escapeHtml(subject), escapeHtml(state))),
    ...(more > 0 ? [renderRow(`and ${more} more`, "")] : []),
  ];
  return renderCard(
    color,
    [
      `<p class="${isOver ? "over" : severity}" style="margin: 0; font-size: 13px; font-weight: 600; color: ${isOver ? ENDED_COLOR : SEVERITY_TEXT_COLORS[severity]}">${escapeHtml(status)}</p>`,
      `<h2 style="margin: 0 0 10px; font-size: 19px; line-height: 1.3">${escapeHtml(about)}</h2>`,
      ...[sentence, ...notes, description]
        .filter((text) => text !== "")
        .map((text) => renderParagraph(escapeHtml(text))),
      ...(chart === undefined ? [] : [renderChart(chart, incident)]),
      renderTable(rows),
      renderTable(facts.map((fact) => renderRow(escapeHtml(fact.name), renderFactValue(fact)))),
      ...(page === "" ? [] : [renderParagraph(renderLink(page, "View this period in Grate"))]),
      ...advice.map(({ what, command, form }) =>
        renderParagraph(
          (form === "" ? escapeHtml(what) : renderLink(form, what)) +
            (command === "" ? "" : `:<br>${renderCode(command)}`),
        ),
      ),
    ].join("\n"),
  );
}

function renderParagraph(html: string): string {
  return `<p style="${PARAGRAPH}">${html}</p>`;
}

function renderChart({ title }: Chart, incident: string): string {
  const name = escapeHtml(title);
  const image = `<img src="cid:${escapeHtml(getContentId(incident))}" alt="Chart of ${name}" width="${CHART_WIDTH}" style="display: block; width: 100%; max-width: ${IMAGE_WIDTH_MAX}px; height: auto">`;
  return `<div class="quiet" style="margin: 0 0 12px; font-size: 13px; color: #566270">${name}${image}</div>`;
}

function renderTable(rows: readonly string[]): string {
  if (rows.length === 0) return "";
  return `<table role="presentation" cellpadding="0" cellspacing="0" style="width: 100%; margin: 0 0 12px; font-size: 14px; border-collapse: collapse">${rows.join("")}</table>`;
}

function renderRow(name: string, value: string): string {
  const cell = "padding: 5px 0; border-top: 1px solid #d9dfe6; vertical-align: top; text-align: left";
  return `<tr><td class="quiet line" style="${cell}; padding-right: 14px; min-width: 68px; width: 24%; color: #566270; overflow-wrap: break-word">${name}</td><td class="line" style="${cell}">${value}</td></tr>`;
}

function renderFactValue({ value, isLink, isCode }: Fact): string {
  if (isLink) return renderLink(value, value);
  return isCode ? renderCode(value) : escapeHtml(value);
}

function renderLink(address: string, text: string): string {
  return `<a href="${escapeHtml(address)}" style="color: #1d6f8a">${escapeHtml(text)}</a>`;
}

function renderCode(text: string): string {
  return `<code class="code" style="${MONO}; background: #eceff3; border-radius: 4px; padding: 2px 5px">${escapeHtml(text)}</code>`;
}
