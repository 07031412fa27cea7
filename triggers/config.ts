/**
 * Alerting configuration: receivers, commands and triggers. Keys match the YAML; durations are converted to ms, and
 * conditions are parsed.
 */
import { z } from "zod";
import { duration, hostPatterns, name } from "../core/config/fields.js";
import { findClosest } from "../core/config/suggest.js";
import { SEVERITIES, type Severity } from "../core/model/alerts/alert.js";
import { getRunbookPath } from "../core/model/alerts/runbook.js";
import { isOwnMetric } from "../core/model/hosts/own-metrics.js";
import { DAY_MS } from "../core/model/util/duration.js";
import type { CommandsConfig } from "./actions/config.js";
import { type BuiltInTrigger, DEFAULT_TRIGGERS, INFRA_TRIGGERS, PACKS, POOL_TRIGGERS } from "./definition/built-in.js";
import {
  CONDITION_EXPECTED,
  type Condition,
  condition,
  findLimitOffset,
  hasHost,
  parseWithLimit,
} from "./definition/condition-text.js";
import { dutySchema } from "./duty/config.js";
import { RECEIVER_SCHEMAS } from "./notify/list.js";
import { createSendingModeSchema, type PolicyConfig } from "./policy/config.js";
import { convertRuleGroups } from "./rules/group-triggers.js";
import type { RuleGroup } from "./rules/rule-group.js";
import { parseTemplate, type Template } from "./rules/template/template.js";
import { TemplateError } from "./rules/template/value.js";

/**
 * Maximum number of triggers, which is more than even the largest sites need. Every trigger is evaluated on each frame.
 */
const TRIGGERS_MAX = 10_000;

const ALL_HOSTS = { cluster: ["*"], host: ["*"], except: [] };

const createConditionSchema = () =>
  condition(parseWithLimit).meta({
    description: "PromQL, for example cpu_temp > 90; each series in the result becomes an alert",
  });

/**
 * Creates a schema that parses a string into a Template. Supports {{ host }} or any other label, {{ value }}, and
 * Prometheus template syntax.
 */
const createTemplateSchema = () =>
  z
    .string()
    .max(2_000)
    .transform((text, context) => {
      try {
        const expanded = text.replace(
          /\{\{\s*(?!(?:end|else)\b)([a-z_]\w*)\s*\}\}/g,
          (_, name) => `{{ ${toTemplateVariable(name)} }}`,
        );
        return { ...parseTemplate(expanded), text };
      } catch (error) {
        if (!(error instanceof TemplateError)) throw error;
        context.addIssue({ code: "custom", message: error.message });
        return z.NEVER;
      }
    })
    .meta({ description: 'Text for notifications: "{{ host }} is at {{ value }}; check the fan of its rack"' });

const toTemplateVariable = (name: string) => (name === "value" ? "$value" : `$labels.${name}`);

const createLimitsSchema = () =>
  z
    .record(z.string().min(1).max(512), z.number("expected a number"))
    .refine((all) => Object.keys(all).length > 0, "at least one limit is required")
    .refine((all) => Object.keys(all).length <= 1_000, "at most 1000 limits are allowed")
    .meta({
      description:
        'The value of $limit in "when" and "recover" for each host pattern. The first matching pattern applies, or else ' +
        '"default". Without a default, the trigger ignores hosts that match no pattern',
    });

const BUILT_IN: readonly BuiltInTrigger[] = [
  ...DEFAULT_TRIGGERS,
  ...INFRA_TRIGGERS,
  ...POOL_TRIGGERS,
  ...Object.values(PACKS).flat(),
];

const RUNBOOK = new RegExp(`^(https?://[^\\s/]\\S*|${BUILT_IN.map(({ name }) => getRunbookPath(name)).join("|")})$`);

const createRunbookSchema = () =>
  z
    .string()
    .max(2_000)
    .regex(RUNBOOK, 'expected a URL, or the path of a built-in page such as "/runbooks/host-down"')
    .describe("URL of the runbook for this trigger");

const createNameListSchema = () =>
  z
    .array(name())
    .max(100)
    .refine((list) => new Set(list).size === list.length, "names must be unique");

export const receiversSchema = z
  .record(name(), z.discriminatedUnion("type", [...RECEIVER_SCHEMAS, dutySchema]))
  .default({})
  .describe("Named destinations for notifications");

const createHoldDurationSchema = () => duration({ maxMs: 366 * DAY_MS });
const createSeveritySchema = () => z.enum(SEVERITIES);

const triggerFields = z.strictObject({
  name: name().describe(
    "A unique name. An entry with the name of a built-in trigger and no `when` modifies that trigger",
  ),
  enabled: z.boolean("expected true or false").default(true).describe("`false` disables the trigger"),
  when: createConditionSchema().optional(),
  for: createHoldDurationSchema()
    .optional()
    .describe("How long the condition must hold before the alert fires; by default it fires immediately"),
  recover: createConditionSchema()
    .optional()
    .describe("PromQL that must also be true before a firing alert resolves, for example cpu_temp < 85"),
  limits: createLimitsSchema().optional(),
  severity: createSeveritySchema()
    .optional()
    .describe(
      "By default `warning`. Unless `notify`, `send` or a route decides otherwise, critical alerts are sent immediately, warnings in the weekly report, and info alerts are not sent",
    ),
  "small-clusters": z
    .strictObject({
      for: createHoldDurationSchema().optional().describe("Overrides `for` in these clusters"),
      severity: createSeveritySchema().optional().describe("Overrides `severity` in these clusters"),
    })
    .optional()
    .describe("Overrides for clusters of up to 64 hosts"),
  overdue: z
    .enum(["unknown", "missing", "paused"])
    .optional()
    .describe(
      "How to treat a metric that a host has stopped sending while it still sends other metrics. `unknown`, the default: the alert neither fires nor resolves. `missing`: the metric counts as absent. `paused`: like `unknown`, but the `for` timer resumes when the metric returns",
    ),
  "despite-absence": z
    .boolean("expected true or false")
    .optional()
    .describe("Also notify about hosts that are intentionally absent"),
  on: z
    .strictObject({
      cluster: hostPatterns().prefault("*").describe("Clusters to cover"),
      host: hostPatterns().prefault("*").describe("Hosts to cover"),
      except: hostPatterns(0).prefault([]).describe("Hosts to exclude"),
    })
    .optional()
    .describe("Which hosts the trigger covers (default: all)"),
  description: createTemplateSchema().optional(),
  runbook: createRunbookSchema().optional(),
  notify: createNameListSchema()
    .optional()
    .describe(
      "Receivers that are notified immediately, regardless of severity; if omitted, routes and the severity determine who is notified",
    ),
  send: createSendingModeSchema().optional().describe("When to notify; overrides the timing that the severity implies"),
  "group-by": z
    .array(z.string().min(1).max(200))
    .max(20)
    .optional()
    .describe("Labels used to group alerts into incidents, by default [cluster]; `job` groups the hosts of one job"),
  run: createNameListSchema().default([]).describe("Names of `commands` to run for each alert when it fires"),
});

type TriggerFields = z.output<typeof triggerFields>;

const BUILT_IN_BY_NAME: ReadonlyMap<string, TriggerFields> = new Map(
  BUILT_IN.map((trigger) => [trigger.name, triggerFields.parse({ ...trigger, runbook: getRunbookPath(trigger.name) })]),
);

/** Whether Grate has a built-in trigger with this name, even if it is disabled. */
export const isBuiltIn = (name: string): boolean => BUILT_IN_BY_NAME.has(name);

/** How long a condition must hold, and how severe the alert is. */
export interface Urgency {
  readonly forMs: number;
  readonly severity: Severity;
}

const triggerSchema = triggerFields.transform((fields, context) => {
  const { "small-clusters": smallClusters, ...all } = mergeWithBuiltIn(fields);
  const { when, on, for: forMs = 0, severity = "warning", overdue = "unknown", ...trigger } = all;
  const { "group-by": groupBy = ["cluster"] } = all;
  if (when === undefined) {
    const suggestion = findClosest(trigger.name, BUILT_IN_BY_NAME.keys());
    const hint = suggestion === undefined ? "" : ` (or did you mean the built-in ${suggestion}?)`;
    const message = `"when" is missing, ${CONDITION_EXPECTED}${hint}`;
    context.addIssue({ code: "custom", path: ["when"], message });
    return z.NEVER;
  }
  for (const problem of findLimitProblems(when, trigger.recover, trigger.limits)) {
    context.addIssue({ code: "custom", ...problem });
  }
  const urgency: Urgency = { forMs, severity };
  return {
    ...trigger,
    when,
    overdue,
    "group-by": groupBy,
    ...urgency,
    ...(smallClusters && {
      inSmallClusters: { forMs: smallClusters.for ?? forMs, severity: smallClusters.severity ?? severity },
    }),
    on: on ?? ALL_HOSTS,
    /** Whether the trigger covers only the hosts listed in `infra`. */
    isInfraOnly:
      on === undefined && fields.when === undefined && INFRA_TRIGGERS.some(({ name }) => name === trigger.name),
  };
});

/**
 * Applies a trigger without a condition as an override of the built-in trigger of the same name. Unset fields keep
 * their built-in values.
 */
function mergeWithBuiltIn(fields: TriggerFields): TriggerFields {
  const builtIn = fields.when === undefined ? BUILT_IN_BY_NAME.get(fields.name) : undefined;
  if (builtIn === undefined) return fields;
  const { for: forMs, severity, limits, "small-clusters": smallClusters } = fields;
  const overrides = { ...(forMs === undefined ? {} : { for: forMs }), ...(severity && { severity }) };
  const defaultSmall = builtIn["small-clusters"];
  return {
    ...builtIn,
    ...fields,
    ...(limits && { limits: { ...limits, ...builtIn.limits, ...limits } }),
    ...((defaultSmall ?? smallClusters) && { "small-clusters": { ...defaultSmall, ...overrides, ...smallClusters } }),
  };
}

function findLimitProblems(when: Condition, recover: Condition | undefined, limits: object | undefined) {
  const used = Object.entries({ when, recover }).flatMap(([key, condition]) => {
    const offset = condition === undefined ? -1 : findLimitOffset(condition);
    return offset < 0 ? [] : [{ path: [key], params: { offset } }];
  });
  if (limits === undefined) {
    const message = '$limit requires "limits", for example limits: { "gpu[01-40]": 88, default: 80 }';
    return used.map((location) => ({ ...location, message }));
  }
  const path = ["limits"];
  if (used.length === 0) return [{ path, message: 'these limits are unused: "when" must refer to $limit' }];
  if (hasHost(when.expression)) return [];
  return [{ path, message: 'limits apply per host, but the result of "when" has no label "host"' }];
}

export const triggersSchema = z
  .array(triggerSchema)
  .max(TRIGGERS_MAX)
  .default([])
  .describe("Custom triggers, and overrides for built-in triggers");

export const triggerPacksSchema = z
  .array(z.enum(Object.keys(PACKS) as (keyof typeof PACKS)[]))
  .max(100)
  .default([])
  .describe("Sets of built-in triggers to enable");

export const infraSchema = hostPatterns()
  .optional()
  .describe("Head, login and storage hosts. Problems on these hosts are treated as critical");

const createPathPatternSchema = () => z.string().min(1).max(4_096);

/** Path patterns for trigger files, relative to the configuration file that lists them. */
export const triggerFilesSchema = z
  .array(
    z.union(
      [
        createPathPatternSchema(),
        z.strictObject({
          path: createPathPatternSchema().describe(
            'A path or a pattern such as "triggers/*.yaml", relative to this file',
          ),
          description: createTemplateSchema().optional(),
          runbook: createRunbookSchema().optional(),
          notify: createNameListSchema().optional().describe("Receivers for triggers that do not specify any"),
          run: createNameListSchema().optional().describe("Commands for triggers that do not specify any"),
        }),
      ],
      'expected a path such as "triggers/*.yaml", or a mapping of the form { path, notify, run }',
    ),
  )
  .max(1_000)
  .default([])
  .describe("Files that contain triggers or Prometheus rules");

export interface TriggerConfig extends z.output<typeof triggerSchema> {
  /** How long an alert keeps firing after its condition has become false. */
  readonly keepFiringMs?: number;
  /** Name of the Prometheus rule group. */
  readonly group?: string;
  /** Extra labels to add to the trigger's alerts, for use by receivers and routes. */
  readonly labels?: Readonly<Record<string, Template>>;
  /**
   * Whether the trigger is enabled without being mentioned in the configuration. Missing metrics are not reported for
   * these triggers.
   */
  readonly isImplicit?: boolean;
}

/** All configuration that determines the set of triggers, including triggers from trigger files. */
export interface TriggerSources {
  readonly triggers: readonly TriggerConfig[];
  /** Prometheus rule groups. */
  readonly groups?: readonly RuleGroup[];
  readonly "trigger-packs"?: z.output<typeof triggerPacksSchema>;
  /** Patterns that match infrastructure hosts. */
  readonly infra?: string[] | undefined;
  readonly pools?: readonly unknown[];
}

export interface TriggersConfig extends PolicyConfig, TriggerSources, CommandsConfig {
  readonly receivers: z.output<typeof receiversSchema>;
}

/**
 * Lists all enabled triggers: configured triggers, the remaining built-in triggers, and triggers converted from
 * alerting rules. Rules are assigned unique names.
 */
export function listEnabledTriggers({ triggers, groups = [], ...config }: TriggerSources): TriggerConfig[] {
  const { "trigger-packs": packs = [], infra, pools = [] } = config;
  const names = new Set(triggers.map(({ name }) => name));
  const packTriggers = new Set(packs.flatMap((pack): readonly BuiltInTrigger[] => PACKS[pack]));
  const others = [...DEFAULT_TRIGGERS, ...INFRA_TRIGGERS, ...(pools.length > 0 ? POOL_TRIGGERS : []), ...packTriggers]
    .filter(({ name }) => !names.has(name))
    .map(({ name }): TriggerConfig => ({ ...triggerSchema.parse({ name }), isImplicit: true }));
  return [
    ...[...triggers.filter(({ enabled }) => enabled), ...others].flatMap((trigger) => {
      if (!trigger.isInfraOnly) return [trigger];
      return infra === undefined ? [] : [{ ...trigger, on: { ...trigger.on, host: infra } }];
    }),
    ...convertRuleGroups(groups, [...names, ...others.map(({ name }) => name)]),
  ];
}

/** Looks up an email receiver by name. Returns undefined if it does not exist or does not send email. */
export function findMailReceiver(receivers: TriggersConfig["receivers"], name: string) {
  const receiver = Object.hasOwn(receivers, name) ? receivers[name] : undefined;
  return receiver?.type === "email" || receiver?.type === "sendmail" ? receiver : undefined;
}

/** The location of a problem in the merged configuration, and what was expected there. */
export interface ReferenceProblem {
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/** Anything that refers to receivers, commands or resources by name. */
interface References {
  readonly notify?: readonly string[] | undefined;
  readonly run?: readonly string[] | undefined;
  readonly needs?: readonly string[] | undefined;
  readonly ends?: readonly string[] | undefined;
}

/** Finds problems that span several fields: references to names that do not exist, and duplicate trigger names. */
export function findReferenceProblems(config: TriggersConfig): ReferenceProblem[] {
  const problems: ReferenceProblem[] = [];
  const seen = new Set<string>();
  const checkReferences = (
    references: References,
    path: ReferenceProblem["path"],
    key: keyof References,
    kind: string,
    defined: object,
  ) => {
    references[key]?.forEach((target, position) => {
      if (Object.hasOwn(defined, target)) return;
      const suggestion = findClosest(target, Object.keys(defined));
      const available = Object.keys(defined).slice(0, 20).join(", ") || "none";
      const hint =
        suggestion === undefined ? `expected one of those configured: ${available}` : `did you mean ${suggestion}?`;
      const message = `there is no ${kind} called ${target}, ${hint}`;
      problems.push({ path: [...path, key, position], message });
    });
  };
  const checkNotifyAndRun = (references: References, path: ReferenceProblem["path"]) => {
    checkReferences(references, path, "notify", "receiver", config.receivers);
    checkReferences(references, path, "run", "command", config.commands);
  };
  for (const [command, commandConfig] of Object.entries(config.commands)) {
    checkReferences(commandConfig, ["commands", command], "needs", "resource", config.resources);
    checkReferences(commandConfig, ["commands", command], "ends", "command", config.commands);
  }
  config.triggers.forEach((trigger, index) => {
    if (seen.has(trigger.name)) {
      const message = `duplicate trigger name ${trigger.name}; names must be unique`;
      problems.push({ path: ["triggers", index, "name"], message });
    }
    seen.add(trigger.name);
    checkNotifyAndRun(trigger, ["triggers", index]);
  });
  config.routes.forEach((route, index) => {
    checkNotifyAndRun(route, ["routes", index]);
    route.escalate?.forEach((step, position) => {
      checkNotifyAndRun(step, ["routes", index, "escalate", position]);
    });
  });
  config.groups?.forEach((group, index) => {
    checkNotifyAndRun(group, ["groups", index]);
    group.rules.forEach((rule, position) => {
      if (!("record" in rule) || !isOwnMetric(rule.record)) return;
      const message = `${rule.record} is reserved by Grate; choose a different name`;
      problems.push({ path: ["groups", index, "rules", position, "record"], message });
    });
  });
  for (const [name, receiver] of Object.entries(config.receivers)) {
    if (receiver.type !== "duty" || receiver.fallback === undefined) continue;
    const { fallback } = receiver;
    if (Object.hasOwn(config.receivers, fallback) && config.receivers[fallback]?.type !== "duty") continue;
    const message = `the fallback ${fallback} must be an existing receiver and must not be a duty roster`;
    problems.push({ path: ["receivers", name, "fallback"], message });
  }
  const { copy } = config["job-owners"] ?? {};
  if (copy !== undefined && findMailReceiver(config.receivers, copy) === undefined) {
    const message = `there is no email or sendmail receiver called ${copy}`;
    problems.push({ path: ["job-owners", "copy"], message });
  }
  return problems;
}
