/** What a change of each configuration key takes: a reload (SIGHUP), or a restart of the collector or the viewer. */
import type { Configuration } from "./configuration.js";

/**
 * How the collector handles a changed key on reload.
 * - `applied`: the change takes effect at once.
 * - `alerting`: the change takes effect at once, because alerting is replaced and continues from its journal.
 * - `restart`: the old value stays in force; the log and `grate status` report that a restart is needed.
 */
export type CollectorEffect = "applied" | "alerting" | "restart";

/** The effect on each process that reads the key. The viewer applies nothing on reload; it logs that it needs a restart. */
export type ReloadRule =
  | { readonly collector: CollectorEffect; readonly viewer?: "restart" }
  | { readonly collector?: undefined; readonly viewer: "restart" };

type NestedKey<Section extends keyof Configuration> = `${Section}.${keyof Configuration[Section] & string}`;

/** Keys that must have a rule. Those of `viewer` are listed individually, so that messages can name them. */
type RequiredKey = Exclude<keyof Configuration, "viewer"> | NestedKey<"viewer">;

/** Keys that may have a rule in addition to that of their section. */
type OptionalKey = NestedKey<"access"> | NestedKey<"notifications">;

/** The rules of all configuration keys. A rule also covers everything below its key. */
export const RELOAD_TABLE = {
  sources: { collector: "applied" },

  window: { collector: "restart" },
  "window-memory": { collector: "restart" },
  "spill-every": { collector: "restart" },
  "forget-after": { collector: "restart" },
  "ask-silent-hosts": { collector: "restart" },
  sync: { collector: "restart" },
  limits: { collector: "restart" },
  labels: { collector: "restart" },
  "host-names": { collector: "restart" },
  jobs: { collector: "restart" },
  storage: { collector: "restart" },
  serve: { collector: "restart" },
  backup: { collector: "restart" },

  access: { collector: "applied" },
  // The viewer falls back on this while it has no token for the control port.
  "access.anonymous": { viewer: "restart" },
  proxy: { collector: "applied", viewer: "restart" },
  munge: { collector: "applied" },
  pam: { collector: "applied" },

  triggers: { collector: "alerting" },
  "trigger-files": { collector: "alerting" },
  "trigger-packs": { collector: "alerting" },
  infra: { collector: "alerting", viewer: "restart" },
  pools: { collector: "alerting" },
  groups: { collector: "alerting" },
  receivers: { collector: "alerting" },
  commands: { collector: "alerting" },
  resources: { collector: "alerting" },
  notifications: { collector: "alerting" },
  // The viewer accepts requests for the host name in this address.
  "notifications.link": { viewer: "restart" },
  routes: { collector: "alerting" },
  inhibit: { collector: "alerting" },
  maintenance: { collector: "alerting" },
  "planned-absence": { collector: "alerting" },
  links: { collector: "alerting", viewer: "restart" },
  watchdog: { collector: "alerting" },
  "job-owners": { collector: "alerting" },

  // The collector puts this address into sign-in links.
  "viewer.listen": { collector: "restart", viewer: "restart" },
  "viewer.collector": { viewer: "restart" },
  "viewer.control": { viewer: "restart" },
  "viewer.tls": { viewer: "restart" },
  "viewer.processes": { viewer: "restart" },
  "viewer.names": { viewer: "restart" },
} as const satisfies Record<RequiredKey, ReloadRule> & Partial<Record<OptionalKey, ReloadRule>>;

/** A key of the table, with a dot between a section and a key within it. */
export type ConfigurationKey = keyof typeof RELOAD_TABLE;

type ReloadableKey = {
  [Key in ConfigurationKey]: (typeof RELOAD_TABLE)[Key] extends { collector: "applied" | "alerting" } ? Key : never;
}[ConfigurationKey];

/** The part of the configuration that the collector applies on reload. */
export type ReloadableConfiguration = Pick<Configuration, ReloadableKey>;

/**
 * Finds the changed keys that have the given effect on a process.
 * @returns keys in the order of the table
 */
export function findChangedKeys<Process extends keyof ReloadRule>(
  before: Configuration,
  after: Configuration,
  process: Process,
  effect: NonNullable<ReloadRule[Process]>,
): ConfigurationKey[] {
  const rules = Object.entries(RELOAD_TABLE) as [ConfigurationKey, ReloadRule][];
  return rules
    .filter(([key, rule]) => rule[process] === effect && serialize(before, key) !== serialize(after, key))
    .map(([key]) => key);
}

/** Values are compared as JSON, because parsed templates contain functions, which differ after every load. */
function serialize(config: Configuration, key: ConfigurationKey): string | undefined {
  const value = key.split(".").reduce<unknown>((section, name) => (section as Record<string, unknown>)[name], config);
  return JSON.stringify(value);
}
