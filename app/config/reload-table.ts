/**
 * Defines how a change to each configuration key is applied: by a reload (SIGHUP), or by restarting the collector or
 * the viewer.
 */
import type { Configuration } from "./configuration.js";

/**
 * How the collector handles a changed key on reload.
 * - `applied`: the change takes effect immediately.
 * - `alerting`: the change takes effect immediately; alerting is recreated and resumes from its journal.
 * - `restart`: the old value stays in effect; the log and `grate status` report that a restart is required.
 */
export type CollectorEffect = "applied" | "alerting" | "restart";

/**
 * The effect of a change on each process that reads the key. The viewer never applies changes on reload; it only logs
 * that a restart is required.
 */
export type ReloadRule =
  | { readonly collector: CollectorEffect; readonly viewer?: "restart" }
  | { readonly collector?: undefined; readonly viewer: "restart" };

type NestedKey<Section extends keyof Configuration> = `${Section}.${keyof Configuration[Section] & string}`;

/** Keys that must have a rule. The keys under `viewer` are listed individually so that messages can name them. */
type RequiredKey = Exclude<keyof Configuration, "viewer"> | NestedKey<"viewer">;

/** Nested keys that may have their own rule in addition to their section's rule. */
type OptionalKey = NestedKey<"access"> | NestedKey<"notifications">;

/** The reload rule for each configuration key. A rule also covers all keys nested under it. */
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
  // The viewer falls back to this setting while it has no token for the control port.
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
  // The viewer accepts requests for the host name in this URL.
  "notifications.link": { viewer: "restart" },
  routes: { collector: "alerting" },
  inhibit: { collector: "alerting" },
  maintenance: { collector: "alerting" },
  "planned-absence": { collector: "alerting" },
  links: { collector: "alerting", viewer: "restart" },
  watchdog: { collector: "alerting" },
  "job-owners": { collector: "alerting" },

  // The collector uses this address in sign-in links.
  "viewer.listen": { collector: "restart", viewer: "restart" },
  "viewer.collector": { viewer: "restart" },
  "viewer.control": { viewer: "restart" },
  "viewer.tls": { viewer: "restart" },
  "viewer.processes": { viewer: "restart" },
  "viewer.names": { viewer: "restart" },
} as const satisfies Record<RequiredKey, ReloadRule> & Partial<Record<OptionalKey, ReloadRule>>;

/** A key in RELOAD_TABLE. Nested keys are written as "section.key". */
export type ConfigurationKey = keyof typeof RELOAD_TABLE;

type ReloadableKey = {
  [Key in ConfigurationKey]: (typeof RELOAD_TABLE)[Key] extends { collector: "applied" | "alerting" } ? Key : never;
}[ConfigurationKey];

/** The part of the configuration that the collector applies on reload. */
export type ReloadableConfiguration = Pick<Configuration, ReloadableKey>;

/**
 * Finds the changed keys that have the given effect on a process.
 * @returns the keys in table order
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

/**
 * Serializes a key's value for comparison. JSON is used because parsed templates contain functions, which differ after
 * every load.
 */
function serialize(config: Configuration, key: ConfigurationKey): string | undefined {
  const value = key.split(".").reduce<unknown>((section, name) => (section as Record<string, unknown>)[name], config);
  return JSON.stringify(value);
}
