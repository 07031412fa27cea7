import { expect, test } from "vitest";
import {
  CHARTS_MAX,
  type CustomView,
  getViewKey,
  parseView,
  toViewParameters,
  withChart,
  withChartMoved,
} from "../../../../viewer/web/pins/view.js";

const createChart = (title: string, ...queries: string[]) => ({ title, queries });
const VIEW: CustomView = {
  title: "Диски & <b>co</b>",
  charts: [
    createChart("", 'load_one{host="a&b=c"}'),
    createChart("CPU", "avg(cpu_user)", "max(cpu_user) # all\n"),
    createChart("[x]", "up"),
  ],
};

test("the URL contains the whole view", () => {
  expect(parseView(Object.fromEntries(new URLSearchParams(getViewKey(VIEW))))).toEqual(VIEW);
  expect(getViewKey({ title: "", charts: [createChart("Load", "load_one")] })).toBe("q1=load_one&t1=Load");
});

test("removed charts are also removed from the URL", () => {
  const shorter = toViewParameters({ ...VIEW, charts: VIEW.charts.slice(0, 1) });
  expect(Object.keys(shorter)).toContain("q2");
  expect(shorter["q2"]).toBeUndefined();
});

test.each(["", "[", "[]", "[1,null]", '{"a":1'])("does not parse %j as a list of queries", (text) => {
  const { charts } = parseView({ q1: text });
  expect(charts).toEqual(text.startsWith("{") ? [createChart("", text)] : []);
});

test("limits a view to as many charts as fit in a URL", () => {
  let view: CustomView | undefined = { title: "", charts: [] };
  for (let i = 0; i < CHARTS_MAX; i++) view = view && withChart(view, createChart("", `load_one + ${i}`));
  expect(view?.charts).toHaveLength(CHARTS_MAX);
  expect(view && withChart(view, createChart("", "up"))).toBeUndefined();
  expect(withChart(VIEW, createChart("", "x".repeat(8_000)))).toBeUndefined();
});

test("charts can be moved, but not past either end of the list", () => {
  const getTitles = (view: CustomView) => view.charts.map(({ title }) => title);
  expect(getTitles(withChartMoved(VIEW, 2, -1))).toEqual(["", "[x]", "CPU"]);
  expect(getTitles(withChartMoved(VIEW, 0, -1))).toEqual(getTitles(VIEW));
  expect(getTitles(withChartMoved(VIEW, 2, 1))).toEqual(getTitles(VIEW));
});
