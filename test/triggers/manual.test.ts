/**
 * Checks that the manual's tables and examples match the code. Administrators rely on the manual to know whether an
 * alert will wake them.
 */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { configurationSchema } from "../../app/config/configuration.js";
import { listEnabledTriggers, type TriggerConfig, type Urgency } from "../../triggers/config.js";
import { createRouter } from "../../triggers/policy/routes.js";

/** Returns how soon each receiver is notified of an alert on the host. */
function routeAlert(yaml: string, trigger: TriggerConfig, host: string, { severity }: Urgency = trigger) {
  const { routes, receivers } = configurationSchema.parse(parse(yaml));
  const { name, notify, send: sending } = trigger;
  const settings = {
    condition: "",
    notify,
    sending,
    run: [],
    runbook: "",
    despiteAbsence: false,
    isAboutInactivity: false,
  };
  const alert = { trigger: name, labels: { cluster: "hpc", host } };
  return Object.fromEntries(createRouter(routes, Object.keys(receivers))(alert, severity, settings).sending);
}

const BUILT_IN = listEnabledTriggers({
  triggers: [],
  "trigger-packs": ["cluster", "machine"],
  infra: ["*"],
  pools: [{}],
});

describe("the tables of built-in triggers", () => {
  const UNITS_MS: Readonly<Record<string, number>> = { min: 60_000, h: 3_600_000, days: 86_400_000 };
  const page = readFileSync("docs/alerting/built-in.md", "utf8");
  const rows = [...page.matchAll(/^\| (?:`(\S+)` )?\|.*\| (?:(\d+) (\w+) )?\| (critical|warning|info) \| (.+) \|$/gm)];
  const documented = rows.map(([, name = "small clusters", count = "0", unit = "min", severity, sent = ""]) => ({
    name,
    forMs: Number(count) * (UNITS_MS[unit] ?? Number.NaN),
    severity,
    sent: sent.replace(" ", "-"),
  }));

  test("list the duration, severity and delivery of every trigger", () => {
    const actual = BUILT_IN.flatMap((trigger) => {
      const createRow = (name: string, urgency: Urgency) => {
        const { log: sent } = routeAlert("receivers: { log: { type: syslog } }", trigger, "node01", urgency);
        return { name, forMs: urgency.forMs, severity: urgency.severity, sent };
      };
      const { name, inSmallClusters } = trigger;
      return [createRow(name, trigger), ...(inSmallClusters ? [createRow("small clusters", inSmallClusters)] : [])];
    });
    expect(new Set(documented)).toEqual(new Set(actual));
  });
});

describe("routing GPU alerts to another team", () => {
  const page = readFileSync("docs/alerting/routing.md", "utf8");
  const section = page.split(/^## /m).find((text) => text.startsWith("Routing GPU alerts")) ?? "";
  const [byTrigger = "", byHost = ""] = [...section.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text]) => text);
  const samples = {
    "by trigger": byTrigger,
    "by trigger, with continue": `${byTrigger}    continue: true\n`,
    "by trigger, without default": byTrigger.replace("default:", "ops:"),
    "by host": byHost,
  };

  test.each<[keyof typeof samples, string, string, object]>([
    ["by trigger", "gpu-too-hot", "gpu01", { "gpu-team": "at-once" }],
    ["by trigger", "gpu-faulty", "gpu01", { "gpu-team": "at-once" }],
    ["by trigger", "gpu-missing", "gpu01", { "gpu-team": "at-once" }],
    ["by trigger", "gpu-throttled", "gpu01", { "gpu-team": "at-once" }],
    ["by trigger", "cpu-too-hot", "gpu01", { default: "at-once" }],
    ["by trigger, with continue", "gpu-too-hot", "gpu01", { "gpu-team": "at-once", default: "at-once" }],
    ["by trigger, without default", "cpu-too-hot", "node01", { "gpu-team": "at-once", ops: "at-once" }],
    ["by host", "cpu-too-hot", "gpu01", { "gpu-team": "at-once" }],
    ["by host", "node-disk-full", "gpu01", { "gpu-team": "weekly" }],
    ["by host", "cpu-too-hot", "node01", { default: "at-once" }],
  ])("%s, %s on %s goes to %j", (sample, name, host, expected) => {
    const trigger = BUILT_IN.find((entry) => entry.name === name) as TriggerConfig;
    expect(routeAlert(samples[sample], trigger, host)).toEqual(expected);
  });
});
