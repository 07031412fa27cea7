import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { findNameProblem } from "../../../../core/model/hosts/names.js";
import { formatRequest, NOW, parseRequest, type QueryPortRequest } from "../../../../core/wire/query-port/request.js";

describe("formatting and parsing requests", () => {
  test.each<[string, QueryPortRequest]>([
    ["grate:2/changes", { verb: "changes", since: undefined, waitMs: 0, cluster: undefined }],
    [
      "grate:2/changes?since=4f1c-1234&wait=15000ms&cluster=khab",
      { verb: "changes", since: { instance: "4f1c", frame: 1234 }, waitMs: 15_000, cluster: "khab" },
    ],
    [
      "grate:2/changes?cluster=a%20b%2Fc%3F%26%3D%25",
      { verb: "changes", since: undefined, waitMs: 0, cluster: "a b/c?&=%" },
    ],
    [
      "grate:2/history?cluster=c&host=h&metric=m&from=1795291102.5&to=1795294702&step=60000ms",
      {
        verb: "history",
        cluster: "c",
        host: "h",
        metric: "m",
        from: { atMs: 1_795_291_102_500 },
        to: { atMs: 1_795_294_702_000 },
        stepMs: 60_000,
      },
    ],
    [
      "grate:2/history?cluster=c&host=h&metric=m&from=-3600000ms",
      {
        verb: "history",
        cluster: "c",
        host: "h",
        metric: "m",
        from: { agoMs: 3_600_000 },
        to: NOW,
        stepMs: undefined,
      },
    ],
    ["grate:2/alerts?events=10&before=77", { verb: "alerts", events: 10, before: 77 }],
    ["grate:2/alerts?events=0", { verb: "alerts", events: 0, before: undefined }],
    ["grate:2/triggers", { verb: "triggers", nearest: false }],
    ["grate:2/triggers?nearest=yes", { verb: "triggers", nearest: true }],
    ["grate:2/status", { verb: "status" }],
    [
      "grate:2/history?cluster=c&host=h&from=0&step=60000ms",
      { verb: "history", cluster: "c", host: "h", metric: undefined, from: { atMs: 0 }, to: NOW, stepMs: 60_000 },
    ],
    ["grate:2/metadata?cluster=a%2Fb&hosts=yes", { verb: "metadata", cluster: "a/b", hosts: true }],
    ["grate:2/metadata", { verb: "metadata", cluster: undefined, hosts: false }],
    ["grate:2/query?expr=a%20%2F%20b", { verb: "query", expression: "a / b", end: NOW }],
    [
      "grate:2/query?expr=up&start=-3600000ms&end=1795291102.5&step=60000ms",
      {
        verb: "query",
        expression: "up",
        start: { agoMs: 3_600_000 },
        end: { atMs: 1_795_291_102_500 },
        stepMs: 60_000,
      },
    ],
    ["grate:2/series?from=0", { verb: "series", match: undefined, from: { atMs: 0 }, to: NOW, label: undefined }],
    [
      "grate:2/series?match=%7Ba%3D%22b%22%7D%0Aor%0Ac&from=0&to=1&label=a%20b",
      { verb: "series", match: '{a="b"}\nor\nc', from: { atMs: 0 }, to: { atMs: 1_000 }, label: "a b" },
    ],
    ["grate:2/ganglia?filter=summary", { verb: "ganglia", path: [], summary: true }],
    [
      "grate:2/ganglia?cluster=a%2Fb&host=x%20y&metric=%3F%25",
      { verb: "ganglia", path: ["a/b", "x y", "?%"], summary: false },
    ],
    ["grate:2/dtd", { verb: "dtd" }],
    ["grate:2/schema", { verb: "schema" }],
  ])("round-trips %s", (line, request) => {
    expect(formatRequest(request)).toBe(line);
    expect(parseRequest(line)).toEqual(request);
  });

  test("round-trips arbitrary names", () => {
    const name = fc
      .string({ unit: "binary", minLength: 1, maxLength: 40 })
      .filter((text) => findNameProblem(text) === undefined);
    fc.assert(
      fc.property(name, name, name, (cluster, host, metric) => {
        const request: QueryPortRequest = {
          verb: "history",
          cluster,
          host,
          metric,
          from: { agoMs: 1 },
          to: NOW,
          stepMs: undefined,
        };
        const line = formatRequest(request);
        expect(line).toMatch(/^[\x21-\x7e]+$/);
        expect(parseRequest(line)).toEqual(request);
      }),
      { verbose: true },
    );
  });
});

describe("alternative notations", () => {
  test.each<[string, Partial<QueryPortRequest>]>([
    ["grate:2/changes?wait=30s", { waitMs: 30_000 }],
    ["grate:2/changes?wait=0s", { waitMs: 0 }],
    ["grate:2/status?", { verb: "status" }],
    ["grate:2/history?cluster=c&host=*&from=0&step=1m", { host: "*", metric: undefined }],
    ["grate:2/metadata?hosts=no", { hosts: false }],
    ["grate:2/alerts", { events: 50 }],
    ["grate:2/history?cluster=c&host=h&metric=m&from=-1h30m&to=-1h", { to: { agoMs: 3_600_000 } }],
    ["grate:2/history?cluster=c&host=h&metric=m&from=0&step=1m", { from: { atMs: 0 }, stepMs: 60_000 }],
    ["grate:2/history?metric=m&host=h&from=0&cluster=c+d", { cluster: "c+d" }],
  ])("parses %s", (line, part) => {
    expect(parseRequest(line)).toMatchObject(part);
  });
});

describe("invalid lines are rejected with a reason", () => {
  test.each<[string, RegExp]>([
    ["grate:", /has an unknown version/],
    ["grate:1/status", /has an unknown version/],
    ["grate:1", /has an unknown version/],
    ["grate:2/", /unknown verb ""/],
    [
      "grate:2/nosuch",
      /unknown verb "nosuch", expected changes, history, metadata, query, series, difference, pick, alerts, triggers, status, ganglia, dtd or schema/,
    ],
    ["grate:2/Status", /unknown verb "Status"/],
    ["grate:2/__proto__", /unknown verb "__proto__"/],
    ["grate:2/status?x=1", /"x" is not a valid key for this verb/],
    ["grate:2/changes?since=", /expected <instance>-<frame>/],
    ["grate:2/changes?since=abc", /expected <instance>-<frame>/],
    ["grate:2/changes?since=abc--1", /expected <instance>-<frame>/],
    ["grate:2/changes?since=a%00b-1", /expected <instance>-<frame>/],
    ["grate:2/changes?wait=31s", /wait "31s", expected at most 30s/],
    ["grate:2/changes?wait=5", /expected a duration/],
    ["grate:2/changes?wait=-5s", /expected a duration/],
    ["grate:2/changes?wait", /invalid parameter "wait", expected key=value/],
    ["grate:2/changes?=1", /expected key=value/],
    ["grate:2/changes?wait=1s&wait=2s", /"wait" appears more than once/],
    ["grate:2/changes?wait=1s&", /expected key=value/],
    ["grate:2/changes?cluster=", /not a valid name: it is empty/],
    ["grate:2/changes?cluster=%0A", /not a valid name: it has a control character/],
    ["grate:2/changes?cluster=%", /not valid percent-encoded UTF-8/],
    ["grate:2/changes?cluster=%FF", /not valid percent-encoded UTF-8/],
    [`grate:2/changes?cluster=${"x".repeat(513)}`, /at most 512 are allowed/],
    ["grate:2/history?host=h&metric=m&from=0", /missing parameter, expected cluster=<value>/],
    ["grate:2/history?cluster=c&metric=m&from=0", /missing parameter, expected host=<value>/],
    ["grate:2/history?cluster=c&host=h&from=0", /expected either metric=<name> or step=<duration>/],
    ["grate:2/history?cluster=c&host=h&from=0&step=1m&merge=hosts", /"merge" is not a valid key for this verb/],
    ["grate:2/query", /missing parameter, expected expr=<value>/],
    ["grate:2/query?expr=%20", /expr is empty, expected PromQL/],
    ["grate:2/query?expr=up&start=0", /expected start=<time> and step=<duration> together; omit both/],
    ["grate:2/query?expr=up&step=1s", /expected start=<time> and step=<duration> together/],
    ["grate:2/query?expr=up&start=0&step=0s", /step "0s", expected at least 1ms/],
    ["grate:2/series?match=", /match is empty, expected PromQL/],
    ["grate:2/series?match=a&match=b", /"match" appears more than once/],
    ["grate:2/series?label=%0A", /not a valid name: it has a control character/],
    ["grate:2/metadata?hosts=1", /hosts "1", expected yes or no/],
    ["grate:2/metadata?metric=m", /"metric" is not a valid key for this verb, expected one of: cluster, hosts/],
    ["grate:2/ganglia?host=h", /expected cluster, host and metric in that order/],
    ["grate:2/ganglia?cluster=c&metric=m", /expected cluster, host and metric in that order/],
    ["grate:2/ganglia?filter=all", /filter "all", expected summary/],
    ["grate:2/ganglia?dtd=yes", /"dtd" is not a valid key for this verb/],
    ["grate:2/dtd?x=1", /expected one of: none/],
    ["grate:2/triggers?nearest=true", /nearest "true", expected yes or no/],
    ["grate:2/history?cluster=c&host=h&metric=m", /missing parameter, expected from=<value>/],
    ["grate:2/history?cluster=c&host=h&metric=m&from=yesterday", /expected a Unix time or a relative time/],
    ["grate:2/history?cluster=c&host=h&metric=m&from=-5", /expected a Unix time or a relative time/],
    ["grate:2/history?cluster=c&host=h&metric=m&from=0&step=0s", /step "0s", expected at least 1ms/],
    ["grate:2/alerts?events=1001", /events "1001", expected an integer up to 1000/],
    ["grate:2/alerts?before=-1", /before "-1", expected an integer$/],
    ["grate:2/history?cluster=c&host=h&from=0&to=now", /to "now", expected a Unix time/],
    ["grate:2/alerts?events=-1", /expected an integer/],
    ["grate:2/alerts?before=x", /expected an integer/],
  ])("rejects %s", (line, reason) => {
    expect(parseRequest(line)).toEqual({ verb: "fault", message: expect.stringMatching(reason) });
  });

  test("never throws, regardless of the input", () => {
    fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        expect(parseRequest(`grate:2/${text}`)).toHaveProperty("verb");
      }),
      { verbose: true },
    );
  });
});
