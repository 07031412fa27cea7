/** Tests that a change to any configuration key is either applied or reported as requiring a restart. */
import { describe, expect, test, vi } from "vitest";
import { configurationSchema, getConfigurationJsonSchema } from "../../../app/config/configuration.js";
import {
  type ConfigurationKey,
  findChangedKeys,
  RELOAD_TABLE,
  type ReloadRule,
} from "../../../app/config/reload-table.js";
import type { JsonSchema } from "../../../core/config/json-schema.js";
import { BASE_SETTINGS, startSite } from "../collector/emulated-site.js";

/** Lists the paths of all keys in the schema. Lists and maps with user-defined names count as one key. */
function listKeys(schema: JsonSchema, path: readonly string[] = []): (readonly string[])[] {
  const properties = [schema, ...(schema.anyOf ?? [])].flatMap((branch) => Object.entries(branch.properties ?? {}));
  return properties.length === 0 ? [path] : properties.flatMap(([key, inner]) => listKeys(inner, [...path, key]));
}

/** Returns a copy of an object with the value at the given path changed. */
function changeAt<T>(value: T, [key, ...rest]: readonly string[]): T {
  if (key === undefined) return "changed" as T;
  return { ...value, [key]: changeAt((value as Record<string, unknown> | undefined)?.[key], rest) };
}

describe("the reload table", () => {
  const before = configurationSchema.parse({});
  const paths = listKeys(getConfigurationJsonSchema());

  test("detects a change to every key in the schema, including nested keys", () => {
    expect(paths).toContainEqual(["limits", "queries", "time"]);
    const undetected = paths.filter((path) => {
      const after = changeAt(before, path);
      const keys = [
        ...findChangedKeys(before, after, "collector", "applied"),
        ...findChangedKeys(before, after, "collector", "alerting"),
        ...findChangedKeys(before, after, "collector", "restart"),
        ...findChangedKeys(before, after, "viewer", "restart"),
      ];
      return keys.length === 0;
    });
    expect(undetected).toEqual([]);
  });

  test.each([
    ["viewer.processes", ["viewer.processes"]],
    ["notifications.link", ["notifications.link"]],
    ["notifications.repeat", []],
    ["access.anonymous", ["access.anonymous"]],
    ["access.admins", []],
    ["proxy.user", ["proxy"]],
    ["window", []],
  ])("when %s changes, lists %j as requiring a viewer restart", (key, expected) => {
    expect(findChangedKeys(before, changeAt(before, key.split(".")), "viewer", "restart")).toEqual(expected);
  });
});

type CollectorKey = {
  [Key in ConfigurationKey]: (typeof RELOAD_TABLE)[Key] extends { collector: string } ? Key : never;
}[ConfigurationKey];

const MAIL = { type: "email", smtp: "smtp://127.0.0.1:1", from: "grate@example.org", to: ["ops@example.org"] };

/** Settings shared by the old and new configurations, except where the changed key overrides them. */
const INITIAL = { receivers: { mail: MAIL } };

/** For each key, a valid value that differs from the initial value. */
const NEW_VALUES: Readonly<Record<Exclude<CollectorKey, "sources">, unknown>> = {
  window: "2h",
  "window-memory": "64M",
  "spill-every": "1m",
  "forget-after": "2d",
  "ask-silent-hosts": false,
  sync: "2s",
  limits: { queries: { steps: 5 } },
  labels: { room: { a: "node*" } },
  "host-names": { endings: ["-ib"] },
  jobs: { keep: "1d" },
  storage: { sqlite: { file: "other.sqlite" } },
  serve: { ...BASE_SETTINGS.serve, grid: "Physics" },
  backup: { at: "0 3 * * *", to: "backups" },
  access: { admins: ["eva"] },
  proxy: { secret: { env: "PROXY_SECRET" } },
  munge: false,
  pam: "/run/saslauthd/mux",
  triggers: [{ name: "hot", when: "cpu_temp > 90" }],
  "trigger-files": ["*.rules"],
  "trigger-packs": ["cluster"],
  infra: "head*",
  pools: [{ name: "free.example.org", server: "127.0.0.1:1", key: { file: "/etc/grate/pool.key" } }],
  groups: [{ name: "totals", rules: [{ record: "lab:cores", expr: "sum(cpu_num)" }] }],
  receivers: { mail: { ...MAIL, to: ["eva@example.org"] } },
  commands: { nothing: { run: ["/bin/true"] } },
  resources: { power: 2 },
  notifications: { timezone: "Pacific/Chatham" },
  routes: [{ match: { severity: "critical" }, send: "at-once" }],
  inhibit: [{ by: "host-down", suppresses: "*" }],
  maintenance: [{ at: "0 22 * * *", for: "1h", why: "updates" }],
  "planned-absence": [{ metric: "absent_on_purpose" }],
  links: { logs: "https://logs.example.org/" },
  watchdog: "http://127.0.0.1:1/",
  "job-owners": { mail: "{{ user }}@example.org", copy: "mail" },
  "viewer.listen": "127.0.0.1:18660",
};

describe("a running collector", () => {
  type Site = Awaited<ReturnType<typeof startSite>>;
  const getLoggedChanges = ({ logLines }: Site) =>
    logLines.findLast(({ msg }) => msg === "configuration reloaded")?.["changes"];

  test.each(Object.entries(NEW_VALUES))(
    "applies a change to %s or reports that it requires a restart",
    async (key, value) => {
      const { collector: expectedEffect }: ReloadRule = RELOAD_TABLE[key as ConfigurationKey];
      const site = await startSite(INITIAL);
      const alertingBefore = site.alerting.current;
      const [section = "", nested] = key.split(".");
      await site.reload({ ...INITIAL, [section]: nested === undefined ? value : { [nested]: value } });
      const needsRestart = expectedEffect === "restart";
      expect({
        messages: site.health.reloadReport.messages(),
        changes: getLoggedChanges(site),
        isAlertingReplaced: site.alerting.current !== alertingBefore,
        alertingError: site.alerting.problem,
      }).toEqual({
        messages: needsRestart ? [`configuration: restart to apply changes to ${key}`] : [],
        changes: needsRestart ? [] : [`${key} changed`],
        isAlertingReplaced: expectedEffect === "alerting",
        alertingError: "",
      });
    },
  );

  test("applies a change to the sources", async () => {
    const site = await startSite();
    await site.reload({ sources: [{ ...BASE_SETTINGS.sources[0], name: "other" }] });
    expect(getLoggedChanges(site)).toEqual(["source lab removed", "source other added"]);
    expect(site.sources.health().map(({ name }) => name)).toEqual(["other"]);
  });

  test("exposes reloaded settings to components that read them on every use", async () => {
    const site = await startSite();
    await site.reload({ access: { admins: ["eva"] } });
    expect(site.live.config.access.admins).toEqual(["eva"]);
  });

  test("reschedules backups when the time zone changes", async () => {
    const site = await startSite();
    const setTimezone = vi.spyOn(site.backup, "setTimezone");
    await site.reload({ notifications: { timezone: "Pacific/Chatham" } });
    expect(setTimezone).toHaveBeenCalledWith("Pacific/Chatham");
  });

  test("does not report the file as changed just because --listen overrides one of its settings", async () => {
    const site = await startSite(
      { triggers: [{ name: "hot", when: "cpu_temp > 90", description: "{{ host }}" }] },
      18660,
    );
    await site.reload({ triggers: [{ name: "hot", when: "cpu_temp > 90", description: "{{ host }}" }] });
    expect([getLoggedChanges(site), site.health.reloadReport.messages()]).toEqual([[], []]);
  });
});
