import { describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { graphPhpQuestion, rrdTimeMs } from "../../../../viewer/http/images/graph-php.js";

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
])("%s", (text, timeMs) => {
  expect(rrdTimeMs("cs", text, NOW, "Europe/Berlin")).toBe(timeMs);
});

test.each(["yesterday evening", "-5x", "17.12.2026", "", "1e99"])("%j is rejected with an explanation", (text) => {
  expect(() => rrdTimeMs("cs", text, NOW, "UTC")).toThrow(/^cs: .*expected epoch seconds/);
});

describe("an address of graph.php", () => {
  const asked = (query: string) => {
    const parameters = new URLSearchParams(query);
    return graphPhpQuestion(
      Object.fromEntries([...parameters.keys()].map((name) => [name, parameters.getAll(name)])),
      NOW,
    );
  };
  const queriesOf = (query: string) => {
    const { what } = asked(query);
    return "queries" in what ? what.queries : [];
  };

  test.each<[string, string, number]>([
    ["g=cpu_report&c=khab&r=day", "cpu", 24],
    ["g=load_report&c=khab&r=4hr", "load", 4],
    ["g=mem_report&c=khab&h=cn1&r=week", "memory", 168],
    ["g=network_report&r=job&jr=-7200", "network", 2],
    ["g=cpu_report", "cpu", 1],
  ])("%s: strip %s of %d h", (query, strip, hours) => {
    const { what, fromMs, toMs, isLive } = asked(query);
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
  ])("%s", (query, expected) => {
    expect(queriesOf(query)).toEqual([expected]);
    expect(() => parseQuery(expected)).not.toThrow();
  });

  test("custom times and titles take precedence, sizes are those of the plot", () => {
    const { fromMs, toMs, isLive, title, widthPx } = asked("m=x&cs=-3h&ce=-1h&r=year&title=Queue&z=large");
    expect([fromMs, toMs, isLive, title]).toEqual([NOW - 3 * HOUR_MS, NOW - HOUR_MS, false, "Queue"]);
    expect(widthPx).toBe(550);
  });

  test("names that every JavaScript object has are unknown", () => {
    const { fromMs, toMs, widthPx } = asked("m=x&r=constructor&z=__proto__");
    expect([toMs - fromMs, widthPx]).toEqual([HOUR_MS, 470]);
  });

  test.each(["g=__proto__", "m=x&cs=-1h&ce=-2h", "aggregate=1"])("%s is rejected", (query) => {
    expect(() => asked(query)).toThrow();
  });
});
