import { describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { parseGraphPhpRequest, parseRrdTimeMs } from "../../../../viewer/http/images/graph-php.js";

const NOW = Date.UTC(2026, 11, 17, 15, 35);

test.each<[string, number]>([
  ["1797000000", 1_797_000_000_000],
  ["now", NOW],
  ["N", NOW],
  ["-3600", NOW - HOUR_MS],
  ["-2hours", NOW - 2 * HOUR_MS],
  ["now-1d", NOW - 24 * HOUR_MS],
  ["-1month", NOW - 30 * 24 * HOUR_MS],
  ["12/17/2026 14:03", Date.UTC(2026, 11, 17, 13, 3)],
  ["2026-07-01 14:03:10", Date.UTC(2026, 6, 1, 12, 3, 10)],
  ["20261217", Date.UTC(2026, 11, 16, 23)],
])("parses the time %s", (text, timeMs) => {
  expect(parseRrdTimeMs("cs", text, NOW, "Europe/Berlin")).toBe(timeMs);
});

test.each(["yesterday evening", "-5x", "17.12.2026", "", "1e99"])("rejects %j with an explanation", (text) => {
  expect(() => parseRrdTimeMs("cs", text, NOW, "UTC")).toThrow(/^cs: .*expected epoch seconds/);
});

describe("a graph.php URL", () => {
  const parseRequest = (query: string) => {
    const parameters = new URLSearchParams(query);
    return parseGraphPhpRequest(
      Object.fromEntries([...parameters.keys()].map((name) => [name, parameters.getAll(name)])),
      NOW,
    );
  };
  const getQueries = (query: string) => {
    const { what } = parseRequest(query);
    return "queries" in what ? what.queries : [];
  };

  test.each<[string, string, number]>([
    ["g=cpu_report&c=khab&r=day", "cpu", 24],
    ["g=load_report&c=khab&r=4hr", "load", 4],
    ["g=mem_report&c=khab&h=cn1&r=week", "memory", 168],
    ["g=network_report&r=job&jr=-7200", "network", 2],
    ["g=cpu_report", "cpu", 1],
  ])("%s selects the %s strip over %d h", (query, strip, hours) => {
    const { what, fromMs, toMs, isLive } = parseRequest(query);
    expect("strip" in what && what.strip.id).toBe(strip);
    expect([(toMs - fromMs) / HOUR_MS, isLive]).toEqual([hours, true]);
  });

  test.each<[string, string]>([
    ["c=khab&h=cn1&m=cpu_temp", '{__name__="cpu_temp",cluster="khab",host="cn1"}'],
    ["c=khab&m=load_one", 'sum by (__name__) ({__name__="load_one",cluster="khab"})'],
    ['c=a"b\\&h=x&m=m', '{__name__="m",cluster="a\\"b\\\\",host="x"}'],
    ["aggregate=1&hreg[]=^cn1&mreg[]=load", '{__name__=~".*(?:(?:load)).*",host=~".*(?:(?:^cn1)).*"}'],
    [
      "aggregate=1&hl=a|k,b|k&mreg[]=^load_one$",
      '{cluster="k",host="a",__name__=~".*(?:(?:^load_one$)).*"} or {cluster="k",host="b",__name__=~".*(?:(?:^load_one$)).*"}',
    ],
  ])("translates %s to PromQL", (query, expected) => {
    expect(getQueries(query)).toEqual([expected]);
    expect(() => parseQuery(expected)).not.toThrow();
  });

  test("custom times and titles take precedence, and sizes refer to the plot area", () => {
    const { fromMs, toMs, isLive, title, widthPx } = parseRequest("m=x&cs=-3h&ce=-1h&r=year&title=Queue&z=large");
    expect([fromMs, toMs, isLive, title]).toEqual([NOW - 3 * HOUR_MS, NOW - HOUR_MS, false, "Queue"]);
    expect(widthPx).toBe(550);
  });

  test("treats built-in JavaScript property names as unknown", () => {
    const { fromMs, toMs, widthPx } = parseRequest("m=x&r=constructor&z=__proto__");
    expect([toMs - fromMs, widthPx]).toEqual([HOUR_MS, 470]);
  });

  test.each(["g=__proto__", "m=x&cs=-1h&ce=-2h", "aggregate=1"])("rejects %s", (query) => {
    expect(() => parseRequest(query)).toThrow();
  });
});
