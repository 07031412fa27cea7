/** The queries that Grafana sends for the dashboards in deploy/grafana. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const DASHBOARDS = "deploy/grafana/dashboards";

export interface DashboardQuery {
  /** Identifies the dashboard and its panel or variable, for use in test titles. */
  readonly title: string;
  readonly expression: string;
  /** Whether the query is evaluated at a single time rather than over a range. */
  readonly isInstant: boolean;
}

export interface Panel {
  readonly id: number;
  readonly title: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly datasource?: { readonly uid: string };
  readonly targets?: readonly { readonly expr: string; readonly instant?: boolean }[];
}

export interface Dashboard {
  readonly title: string;
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly definition: string }[] };
}

/** Reads and parses every dashboard in deploy/grafana. */
export function readDashboards(): Dashboard[] {
  return readdirSync(DASHBOARDS).map((file) => JSON.parse(readFileSync(join(DASHBOARDS, file), "utf8")));
}

/**
 * Lists the queries of all panels and the selectors of all variables.
 * @param variables values by name, without the dollar sign
 */
export function listDashboardQueries(variables: Readonly<Record<string, string>>): DashboardQuery[] {
  const substitute = (text: string) =>
    text.replaceAll(/\$(\w+)/g, (_all, name: string) => {
      const value = variables[name];
      if (value === undefined) throw new Error(`no value for the variable ${name}, expected one`);
      return value;
    });
  return readDashboards().flatMap((dashboard) => [
    ...dashboard.templating.list.map(({ name, definition }) => ({
      title: `${dashboard.title}: variable ${name}`,
      expression: substitute(/^label_values\((.*), \w+\)$/.exec(definition)?.[1] ?? definition),
      isInstant: true,
    })),
    ...dashboard.panels.flatMap(({ title, targets = [] }) =>
      targets.map(({ expr, instant }) => ({
        title: `${dashboard.title}: ${title}`,
        expression: substitute(expr),
        isInstant: instant === true,
      })),
    ),
  ]);
}
