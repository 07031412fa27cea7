/** Serves charts as images for wikis, job portals and emails. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { getErrorMessage } from "../../../core/base/errors.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { createRateLimitedLog } from "../../../core/base/log.js";
import { chooseStep } from "../../../core/chart/choose-step.js";
import { renderPng } from "../../../core/image/render-png.js";
import { toAnonymousSender } from "../../../core/net/client-limit.js";
import { createLines, limitLayers } from "../../chart/lines.js";
import { buildStripQuery, indexByMetric } from "../../chart/strip-query.js";
import { createStrip, type Layer } from "../../chart/strips.js";
import { fetchClusterTotals } from "../charts/cluster-totals.js";
import { fetchResults } from "../charts/results.js";
import type { RouteContext } from "../context.js";
import { checkEtag } from "../json.js";
import { createQueueFullProblem, HttpProblem, toProblem } from "../problem.js";
import { computeSteps } from "../time-range.js";
import { type ChartImage, type ImageStyle, renderChartSvg, renderMessageSvg } from "./draw.js";
import { parseGraphPhpDataRequest, parseGraphPhpRequest, parseGraphPhpStyle } from "./graph-php.js";
import { DATA_VALUES_MAX, type DataFormat, findDataFormat } from "./graph-php-data.js";
import { type ImageRequest, parseImageRequest, parseImageStyle, type RawQuery } from "./request.js";

/** Maximum number of concurrent renders. Each one spawns a process, takes 50 ms and uses up to 130 MB. */
export const CONCURRENT_RENDERS_MAX = 1;
/** Maximum number of queued renders per client. */
export const WAITING_MAX = 64;

/** Interval at which new samples arrive. */
const SAMPLE_INTERVAL_MS = 15_000;
/** Number of time steps in a data response, matching ganglia-web. */
const DATA_STEPS = 400;
/** How long historical charts may be cached. */
const HISTORY_MAX_AGE_S = 3_600;

type Chart = Pick<ChartImage, "steps" | "units" | "layers" | "whole">;

type Route = { Querystring: RawQuery };

/** A parser for one URL format. */
interface UrlParser {
  /**
   * Parses the query string.
   * @throws HttpProblem
   */
  parseRequest(raw: RawQuery, nowMs: number): ImageRequest;
  /** Reads the size and theme, even if the request is invalid. */
  parseStyle(raw: RawQuery): ImageStyle;
}

const NATIVE_PARSER: UrlParser = { parseRequest: parseImageRequest, parseStyle: parseImageStyle };
const GANGLIA_WEB_PARSER: UrlParser = { parseRequest: parseGraphPhpRequest, parseStyle: parseGraphPhpStyle };

/** Registers the routes for chart.svg, chart.png and ganglia-web's graph.php. */
export function registerImageRoutes(app: FastifyInstance, context: RouteContext, apiPrefix: string): void {
  const { limiter } = context;
  const rendering = new FairLimit({
    concurrency: CONCURRENT_RENDERS_MAX,
    waitingMax: WAITING_MAX,
    tooMany: createQueueFullProblem,
  });
  const log = createRateLimitedLog(context.logger, context.clock);

  const sendImage = async (request: FastifyRequest<Route>, reply: FastifyReply, parser: UrlParser, isPng: boolean) => {
    const { status, svg, maxAgeS } = await draw(request, reply, parser);
    // Allow other sites to embed the image. They still cannot read its contents.
    reply.header("cross-origin-resource-policy", "cross-origin");
    reply.header("cache-control", status === 200 ? `private, max-age=${maxAgeS}` : "no-store");
    const zoom = Number(request.query["scale"]) === 2 ? 2 : 1;
    if (checkEtag(request, reply, `${isPng ? zoom : "svg"} ${svg}`)) return reply.code(304).send();
    reply.code(status);
    if (isPng) {
      try {
        // No role needs a slot of its own, because only the few requests that hold a time series slot get here.
        return reply
          .type("image/png")
          .send(await rendering.run(toAnonymousSender(request.ip), () => renderPng(svg, zoom)));
      } catch (error) {
        log.warn("png", { error: getErrorMessage(error) }, "could not render a chart as PNG, sent SVG instead");
      }
    }
    return reply.type("image/svg+xml; charset=utf-8").send(svg);
  };

  /**
   * Draws the image. Errors are also rendered as images, because an embedding page would not display the response text.
   */
  const draw = async (request: FastifyRequest<Route>, reply: FastifyReply, parser: UrlParser) => {
    let style = parser.parseStyle(request.query);
    try {
      const imageRequest = parser.parseRequest(request.query, context.current.nowMs());
      style = imageRequest;
      const { layers, ...chart } = await fetchChart(imageRequest, reply, imageRequest.widthPx / 2);
      const image = {
        ...imageRequest,
        ...chart,
        layers: "strip" in imageRequest.what ? layers : limitLayers(layers),
        nowMs: context.current.nowMs(),
      };
      const maxAgeS = imageRequest.isLive ? Math.min(300, Math.max(15, chart.steps.stepMs / 1_000)) : HISTORY_MAX_AGE_S;
      return { status: 200, svg: renderChartSvg(image), maxAgeS };
    } catch (error) {
      const problem = toProblem(error) ?? new HttpProblem(500, "internal error; see the viewer's log");
      if (problem.status === 500) log.warn("picture", { error: getErrorMessage(error) }, "BUG: a request failed");
      return { status: problem.status, svg: renderMessageSvg(style, problem.message), maxAgeS: 0 };
    }
  };

  /** Sends the chart data for use by scripts. Unlike images, the data cannot be embedded in other sites. */
  const sendData = async (raw: RawQuery, format: DataFormat, reply: FastifyReply) => {
    const { layers, steps } = await fetchChart(
      parseGraphPhpDataRequest(raw, context.current.nowMs()),
      reply,
      DATA_STEPS,
    );
    if (layers.length === 0) throw new HttpProblem(404, "No values in this range.");
    if (layers.length * steps.count > DATA_VALUES_MAX) {
      throw new HttpProblem(422, `more than ${DATA_VALUES_MAX} values; request fewer hosts or metrics`);
    }
    const { type, body } = format(layers, steps);
    return reply.header("cache-control", "no-store").type(`${type}; charset=utf-8`).send(body);
  };

  const fetchChart = async (imageRequest: ImageRequest, reply: FastifyReply, stepsMax: number): Promise<Chart> => {
    const { what, fromMs, toMs, isLive } = imageRequest;
    const stepMs = chooseStep(toMs - fromMs, SAMPLE_INTERVAL_MS, stepsMax);
    const steps = computeSteps(fromMs, toMs, stepMs);
    const queries = "strip" in what ? [buildStripQuery([what.strip], what.place)] : what.queries;
    const scope = { limiter, reply, context };
    const cluster = "strip" in what && what.place.host === undefined ? what.place.cluster : undefined;
    const results =
      cluster === undefined
        ? await fetchResults(scope, queries, steps, isLive)
        : [await fetchClusterTotals(scope, cluster, steps, isLive)];
    const failed = results.find(({ error }) => error !== undefined);
    if (failed?.error !== undefined) throw new HttpProblem(failed.errorAt === undefined ? 422 : 400, failed.error);
    if ("strip" in what) {
      const strip = createStrip(what.strip, indexByMetric(results[0]?.series ?? []));
      return { steps, units: what.strip.units, layers: strip?.layers ?? [], whole: strip?.whole };
    }
    const units = results.find((result) => result.units !== undefined)?.units ?? "";
    const lines = createLines(
      results.map((result, i) => ({ ...result, query: queries[i] ?? "", name: what.names?.[i] })),
    );
    const isArea = lines.length === 1 || what.isStacked;
    const layers: Layer[] = isArea ? lines.map((line) => ({ ...line, shape: "area" })) : lines;
    return { steps, units, layers };
  };

  const options = { config: { isForOtherSites: true } };
  app.get<Route>(`${apiPrefix}/chart.svg`, options, (request, reply) =>
    sendImage(request, reply, NATIVE_PARSER, false),
  );
  app.get<Route>(`${apiPrefix}/chart.png`, options, (request, reply) => sendImage(request, reply, NATIVE_PARSER, true));
  for (const path of ["/graph.php", "/ganglia/graph.php"]) {
    app.get<Route>(path, options, (request, reply) => {
      const format = findDataFormat(request.query);
      return format === undefined
        ? sendImage(request, reply, GANGLIA_WEB_PARSER, true)
        : sendData(request.query, format, reply);
    });
  }
}
