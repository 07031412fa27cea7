/** Charts as pictures, for wikis, job portals and emails. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { messageOf } from "../../../core/base/errors.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { rateLimited } from "../../../core/base/log.js";
import { stepFor } from "../../../core/chart/step-for.js";
import { renderPng } from "../../../core/image/render-png.js";
import { clientOf } from "../../../core/net/client-limit.js";
import { drawnOf, linesOf } from "../../chart/lines.js";
import { metricColumns, stripQuery } from "../../chart/strip-query.js";
import { type Layer, stripOf } from "../../chart/strips.js";
import { clusterTotals } from "../charts/cluster-totals.js";
import { askForResults } from "../charts/results.js";
import type { RouteContext } from "../context.js";
import { isKnown } from "../json.js";
import { HttpProblem, problemOf, tooManyWaiting } from "../problem.js";
import { stepsOf } from "../time-range.js";
import { type Frame, messageSvg, type Picture, pictureSvg } from "./draw.js";
import { graphPhpDataQuestion, graphPhpFrame, graphPhpQuestion } from "./graph-php.js";
import { DATA_VALUES_MAX, type DataFormat, dataFormat } from "./graph-php-data.js";
import { frameOf, type PictureQuestion, pictureQuestion, type RawQuery } from "./request.js";

/** Each takes a process, 50 ms and up to 130 MB. */
export const RENDERED_AT_ONCE = 1;
/** Per client. */
export const WAITING_MAX = 64;

/** How often new values arrive. */
const VALUES_EVERY_MS = 15_000;
/** As many as ganglia-web returns. */
const DATA_STEPS = 400;
/** How long charts of the past may be cached. */
const PAST_AGE_S = 3_600;

type Chart = Pick<Picture, "steps" | "units" | "layers" | "whole">;

type Route = { Querystring: RawQuery };

/** Reads one kind of addresses. */
interface Reader {
  /** @throws HttpProblem */
  question(raw: RawQuery, nowMs: number): PictureQuestion;
  /** Also works for invalid questions. */
  frame(raw: RawQuery): Frame;
}

const OURS: Reader = { question: pictureQuestion, frame: frameOf };
const GANGLIA_WEB: Reader = { question: graphPhpQuestion, frame: graphPhpFrame };

export function pictureRoutes(app: FastifyInstance, context: RouteContext, apiPrefix: string): void {
  const { asker } = context;
  const rendering = new FairLimit({ atOnce: RENDERED_AT_ONCE, waitingMax: WAITING_MAX, tooMany: tooManyWaiting });
  const log = rateLimited(context.logger, context.clock);

  const answer = async (request: FastifyRequest<Route>, reply: FastifyReply, reader: Reader, isPng: boolean) => {
    const { status, svg, maxAgeS } = await draw(request, reply, reader);
    // Other sites may show it; they still cannot read it.
    reply.header("cross-origin-resource-policy", "cross-origin");
    reply.header("cache-control", status === 200 ? `max-age=${maxAgeS}` : "no-store");
    const zoom = Number(request.query["scale"]) === 2 ? 2 : 1;
    if (isKnown(request, reply, `${isPng ? zoom : "svg"} ${svg}`)) return reply.code(304).send();
    reply.code(status);
    if (isPng) {
      try {
        return reply.type("image/png").send(await rendering.run(clientOf(request.ip), () => renderPng(svg, zoom)));
      } catch (error) {
        log.warn("png", { error: messageOf(error) }, "a chart could not be made a PNG, its SVG was sent");
      }
    }
    return reply.type("image/svg+xml; charset=utf-8").send(svg);
  };

  /** Errors are drawn into the picture: a page that embeds it does not show the text of the answer. */
  const draw = async (request: FastifyRequest<Route>, reply: FastifyReply, reader: Reader) => {
    let frame = reader.frame(request.query);
    try {
      const question = reader.question(request.query, context.current.nowMs());
      frame = question;
      const { layers, ...chart } = await chartOf(question, reply, question.widthPx / 2);
      const picture = {
        ...question,
        ...chart,
        layers: "strip" in question.what ? layers : drawnOf(layers),
        nowMs: context.current.nowMs(),
      };
      const maxAgeS = question.isLive ? Math.min(300, Math.max(15, chart.steps.stepMs / 1_000)) : PAST_AGE_S;
      return { status: 200, svg: pictureSvg(picture), maxAgeS };
    } catch (error) {
      const problem = problemOf(error) ?? new HttpProblem(500, "the viewer failed; its log shows why");
      if (problem.status === 500) log.warn("picture", { error: messageOf(error) }, "BUG: a request failed");
      return { status: problem.status, svg: messageSvg(frame, problem.message), maxAgeS: 0 };
    }
  };

  /** Numbers for scripts. Unlike pictures, they cannot be embedded in pages of other sites. */
  const answerData = async (raw: RawQuery, format: DataFormat, reply: FastifyReply) => {
    const { layers, steps } = await chartOf(graphPhpDataQuestion(raw, context.current.nowMs()), reply, DATA_STEPS);
    if (layers.length === 0) throw new HttpProblem(404, "No values in this range.");
    if (layers.length * steps.count > DATA_VALUES_MAX) {
      throw new HttpProblem(422, `more than ${DATA_VALUES_MAX} values, ask for fewer hosts or metrics`);
    }
    const { type, body } = format(layers, steps);
    return reply.header("cache-control", "no-store").type(`${type}; charset=utf-8`).send(body);
  };

  const chartOf = async (question: PictureQuestion, reply: FastifyReply, stepsWanted: number): Promise<Chart> => {
    const { what, fromMs, toMs, isLive } = question;
    const stepMs = stepFor(toMs - fromMs, VALUES_EVERY_MS, stepsWanted);
    const steps = stepsOf(fromMs, toMs, stepMs);
    const queries = "strip" in what ? [stripQuery([what.strip], what.place)] : what.queries;
    const asking = { asker, reply, context };
    const cluster = "strip" in what && what.place.host === undefined ? what.place.cluster : undefined;
    const results =
      cluster === undefined
        ? await askForResults(asking, queries, steps, isLive)
        : [await clusterTotals(asking, cluster, steps, isLive)];
    const wrong = results.find(({ error }) => error !== undefined);
    if (wrong?.error !== undefined) throw new HttpProblem(wrong.errorAt === undefined ? 422 : 400, wrong.error);
    if ("strip" in what) {
      const strip = stripOf(what.strip, metricColumns(results[0]?.series ?? []));
      return { steps, units: what.strip.units, layers: strip?.layers ?? [], whole: strip?.whole };
    }
    const units = results.find((one) => one.units !== undefined)?.units ?? "";
    const lines = linesOf(results.map((one, i) => ({ ...one, query: queries[i] ?? "", name: what.names?.[i] })));
    const isArea = lines.length === 1 || what.isStacked;
    const layers: Layer[] = isArea ? lines.map((line) => ({ ...line, shape: "area" })) : lines;
    return { steps, units, layers };
  };

  const options = { config: { isForOtherSites: true } };
  app.get<Route>(`${apiPrefix}/chart.svg`, options, (request, reply) => answer(request, reply, OURS, false));
  app.get<Route>(`${apiPrefix}/chart.png`, options, (request, reply) => answer(request, reply, OURS, true));
  for (const path of ["/graph.php", "/ganglia/graph.php"]) {
    app.get<Route>(path, options, (request, reply) => {
      const format = dataFormat(request.query);
      return format === undefined
        ? answer(request, reply, GANGLIA_WEB, true)
        : answerData(request.query, format, reply);
    });
  }
}
