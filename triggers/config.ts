/**
 * The alerting part of the configuration: receivers, commands, triggers. Keys are as in the YAML; durations are converted to
 * ms, and conditions are parsed.
 */
import { z } from "zod";
import { duration, hostPatterns, name } from "../core/config/fields.js";
import { closest } from "../core/config/suggest.js";
import { SEVERITIES, type Severity } from "../core/model/alerts/alert.js";
import { runbookPath } from "../core/model/alerts/runbook.js";
import { isOwnMetric } from "../core/model/hosts/own-metrics.js";
import { DAY_MS } from "../core/model/util/duration.js";
import type { CommandsConfig } from "./actions/config.js";
import { ALWAYS_ON, type BuiltInTrigger, OF_INFRA, OF_POOLS, PACKS } from "./definition/built-in.js";
import {
  CONDITION_EXPECTED,
  type Condition,
  condition,
  hasHost,
  limitIn,
  parseWithLimit,
} from "./definition/condition-text.js";
import { dutySchema } from "./duty/config.js";
import { RECEIVER_SCHEMAS } from "./notify/list.js";
import { type PolicyConfig, sending } from "./policy/config.js";
import { triggersOfGroups } from "./rules/group-triggers.js";
import type { RuleGroup } from "./rules/rule-group.js";
import { parseTemplate, type Template } from "./rules/template/template.js";
import { TemplateError } from "./rules/template/value.js";

/** More than the largest sites have; each trigger is evaluated with every frame. */
const TRIGGERS_MAX = 10_000;

const EVERYWHERE = { cluster: ["*"], host: ["*"], except: [] };

const triggerCondition = () =>
  condition(parseWithLimit).meta({
    description: "PromQL, for example cpu_temp > 90; there is an alert for each series of the result",
  });

/** Turns text into a Template: {{ host }} and any other label, {{ value }}, and the syntax of Prometheus templates. */
const template = () =>
  z
    .string()
    .max(2_000)
    .transform((text, context) => {
      try {
        const named = text.replace(
          /\{\{\s*(?!(?:end|else)\b)([a-z_]\w*)\s*\}\}/g,
          (_, name) => `{{ ${variableOf(name)} }}`,
        );
        return { ...parseTemplate(named), text };
      } catch (error) {
        if (!(error instanceof TemplateError)) throw error;
        context.addIssue({ code: "custom", message: error.message });
        return z.NEVER;
      }
    })
    .meta({ description: 'Text for notifications: "{{ host }} is at {{ value }}; check the fan of its rack"' });

const variableOf = (name: string) => (name === "value" ? "$value" : `$labels.${name}`);

const limits = () =>
  z
    .record(z.string().min(1).max(512), z.number("expected a number"))
    .refine((all) => Object.keys(all).length > 0, "expected at least one limit")
    .refine((all) => Object.keys(all).length <= 1_000, "expected at most 1000 limits")
    .meta({
      description:
        'The value of $limit in "when" and "recover", by pattern of hosts: the first match, else "default"; without ' +
        "a default, the trigger does not cover other hosts",
    });

const BUILT_IN: readonly BuiltInTrigger[] = [...ALWAYS_ON, ...OF_INFRA, ...OF_POOLS, ...Object.values(PACKS).flat()];

const RUNBOOK = new RegExp(`^(https?://[^\\s/]\\S*|${BUILT_IN.map(({ name }) => runbookPath(name)).join("|")})$`);

const runbook = () =>
  z
    .string()
    .max(2_000)
    .regex(RUNBOOK, 'expected the address of a page, or of one that comes with Grate, such as "/runbooks/host-down"')
    .describe("Address of a page that explains what to do");

const names = () =>
  z
    .array(name())
    .max(100)
    .refine((list) => new Set(list).size === list.length, "expected each name once");

export const receiversSchema = z
  .record(name(), z.discriminatedUnion("type", [...RECEIVER_SCHEMAS, dutySchema]))
  .default({})
  .describe("Where notifications are sent, by a name of your choice");

const heldFor = () => duration({ maxMs: 366 * DAY_MS });
const severity = () => z.enum(SEVERITIES);

const triggerFields = z.strictObject({
  name: name().describe(
    "A unique name. With the name of a built-in trigger and no `when`, the entry changes that trigger",
  ),
  enabled: z.boolean("expected true or false").default(true).describe("`false` turns the trigger off"),
  when: triggerCondition().optional(),
  for: heldFor()
    .optional()
    .describe("How long the condition must hold before the alert fires; by default it fires at once"),
  recover: triggerCondition()
    .optional()
    .describe("PromQL that must also be true before a firing alert resolves, for example cpu_temp < 85"),
  limits: limits().optional(),
  severity: severity()
    .optional()
    .describe(
      "By default `warning`. Unless `notify`, `send` or a route decides otherwise, critical alerts are sent at once, warnings in the weekly report, and info alerts never",
    ),
  "small-clusters": z
    .strictObject({
      for: heldFor().optional().describe("Replaces `for` in these clusters"),
      severity: severity().optional().describe("Replaces `severity` in these clusters"),
    })
    .optional()
    .describe("What differs in clusters of up to 64 hosts"),
  overdue: z
    .enum(["unknown", "missing", "paused"])
    .optional()
    .describe(
      "How to treat a value that a host no longer sends, although it sends others. `unknown`, the default: the alert neither fires nor resolves. `missing`: the metric counts as absent. `paused`: as unknown, but `for` resumes afterwards",
    ),
  "despite-absence": z
    .boolean("expected true or false")
    .optional()
    .describe("Also notify about hosts that are absent on purpose"),
  on: z
    .strictObject({
      cluster: hostPatterns().prefault("*").describe("Clusters to cover"),
      host: hostPatterns().prefault("*").describe("Hosts to cover"),
      except: hostPatterns(0).prefault([]).describe("Hosts to exclude"),
    })
    .optional()
    .describe("Which hosts the trigger covers; by default all"),
  description: template().optional(),
  runbook: runbook().optional(),
  notify: names()
    .optional()
    .describe("Receivers that are notified at once, whatever the severity; without it, routes and the severity decide"),
  send: sending().optional().describe("When to notify, instead of what the severity implies"),
  "group-by": z
    .array(z.string().min(1).max(200))
    .max(20)
    .optional()
    .describe("Labels that the alerts of one incident share, by default [cluster]; `job` groups the hosts of one job"),
  run: names().default([]).describe("Names of `commands` to run for each alert when it fires"),
});

type TriggerFields = z.output<typeof triggerFields>;

const KNOWN: ReadonlyMap<string, TriggerFields> = new Map(
  BUILT_IN.map((one) => [one.name, triggerFields.parse({ ...one, runbook: runbookPath(one.name) })]),
);

/** Whether Grate has a built-in trigger with this name, even if it is off. */
export const isBuiltIn = (name: string): boolean => KNOWN.has(name);

/** How long a condition must hold, and how severe the alert is. */
export interface Weight {
  readonly forMs: number;
  readonly severity: Severity;
}

const triggerSchema = triggerFields.transform((written, context) => {
  const { "small-clusters": small, ...all } = completed(written);
  const { when, on, for: forMs = 0, severity = "warning", overdue = "unknown", ...trigger } = all;
  const { "group-by": groupBy = ["cluster"] } = all;
  if (when === undefined) {
    const near = closest(trigger.name, KNOWN.keys());
    const hint = near === undefined ? "" : ` (or did you mean the built-in ${near}?)`;
    const message = `"when" is missing, ${CONDITION_EXPECTED}${hint}`;
    context.addIssue({ code: "custom", path: ["when"], message });
    return z.NEVER;
  }
  for (const fault of limitFaults(when, trigger.recover, trigger.limits)) {
    context.addIssue({ code: "custom", ...fault });
  }
  const weight: Weight = { forMs, severity };
  return {
    ...trigger,
    when,
    overdue,
    "group-by": groupBy,
    ...weight,
    ...(small && { inSmallClusters: { forMs: small.for ?? forMs, severity: small.severity ?? severity } }),
    on: on ?? EVERYWHERE,
    /** Whether it covers only the hosts named in `infra`. */
    isOfInfra: on === undefined && written.when === undefined && OF_INFRA.some(({ name }) => name === trigger.name),
  };
});

/** A trigger without a condition changes the built-in one of the same name: fields that it does not set stay as they are. */
function completed(written: TriggerFields): TriggerFields {
  const known = written.when === undefined ? KNOWN.get(written.name) : undefined;
  if (known === undefined) return written;
  const { for: forMs, severity, limits, "small-clusters": small } = written;
  const changed = { ...(forMs === undefined ? {} : { for: forMs }), ...(severity && { severity }) };
  const usualSmall = known["small-clusters"];
  return {
    ...known,
    ...written,
    ...(limits && { limits: { ...limits, ...known.limits, ...limits } }),
    ...((usualSmall ?? small) && { "small-clusters": { ...usualSmall, ...changed, ...small } }),
  };
}

function limitFaults(when: Condition, recover: Condition | undefined, limits: object | undefined) {
  const used = Object.entries({ when, recover }).flatMap(([key, condition]) => {
    const offset = condition === undefined ? -1 : limitIn(condition);
    return offset < 0 ? [] : [{ path: [key], params: { offset } }];
  });
  if (limits === undefined) {
    const message = '$limit is used without "limits", expected for example limits: { "gpu[01-40]": 88, default: 80 }';
    return used.map((place) => ({ ...place, message }));
  }
  const path = ["limits"];
  if (used.length === 0) return [{ path, message: 'no condition uses these limits, expected $limit in "when"' }];
  if (hasHost(when.expression)) return [];
  return [{ path, message: 'limits are by host, but the result of "when" has no label "host"' }];
}

export const triggersSchema = z
  .array(triggerSchema)
  .max(TRIGGERS_MAX)
  .default([])
  .describe("Your own triggers, and changes to built-in ones");

export const triggerPacksSchema = z
  .array(z.enum(Object.keys(PACKS) as (keyof typeof PACKS)[]))
  .max(100)
  .default([])
  .describe("Sets of built-in triggers to enable");

export const infraSchema = hostPatterns()
  .optional()
  .describe("Head, login and storage hosts, whose problems are critical");

const pathPattern = () => z.string().min(1).max(4_096);

/** Patterns for paths, relative to the file that contains them. */
export const triggerFilesSchema = z
  .array(
    z.union(
      [
        pathPattern(),
        z.strictObject({
          path: pathPattern().describe('A path or a pattern such as "triggers/*.yaml", relative to this file'),
          description: template().optional(),
          runbook: runbook().optional(),
          notify: names().optional().describe("Receivers for triggers that name none"),
          run: names().optional().describe("Commands for triggers that name none"),
        }),
      ],
      'expected a path such as "triggers/*.yaml", or one with { path, notify, run }',
    ),
  )
  .max(1_000)
  .default([])
  .describe("Files of triggers, or of Prometheus rules");

export interface TriggerConfig extends z.output<typeof triggerSchema> {
  /** How long an alert keeps firing after its condition has become false. */
  readonly keepFiringMs?: number;
  /** Group of the Prometheus rule. */
  readonly group?: string;
  /** Added to the labels of its alerts, for receivers and routes. */
  readonly labels?: Readonly<Record<string, Template>>;
  /** Not named in the configuration, so a missing metric is no mistake. */
  readonly isImplicit?: boolean;
}

/** Everything that determines which triggers exist, including those from trigger files. */
export interface TriggersInForce {
  readonly triggers: readonly TriggerConfig[];
  /** Prometheus rules. */
  readonly groups?: readonly RuleGroup[];
  readonly "trigger-packs"?: z.output<typeof triggerPacksSchema>;
  /** Host patterns. */
  readonly infra?: string[] | undefined;
  readonly pools?: readonly unknown[];
}

export interface TriggersConfig extends PolicyConfig, TriggersInForce, CommandsConfig {
  readonly receivers: z.output<typeof receiversSchema>;
}

/** @returns all enabled triggers: those in the configuration, the remaining built-in ones, and the alerting rules */
export function triggersInForce({ triggers, groups = [], ...config }: TriggersInForce): TriggerConfig[] {
  const { "trigger-packs": packs = [], infra, pools = [] } = config;
  const names = new Set(triggers.map(({ name }) => name));
  const ofPacks = new Set(packs.flatMap((pack): readonly BuiltInTrigger[] => PACKS[pack]));
  const others = [...ALWAYS_ON, ...OF_INFRA, ...(pools.length > 0 ? OF_POOLS : []), ...ofPacks]
    .filter(({ name }) => !names.has(name))
    .map(({ name }): TriggerConfig => ({ ...triggerSchema.parse({ name }), isImplicit: true }));
  return [
    ...[...triggers.filter(({ enabled }) => enabled), ...others].flatMap((trigger) => {
      if (!trigger.isOfInfra) return [trigger];
      return infra === undefined ? [] : [{ ...trigger, on: { ...trigger.on, host: infra } }];
    }),
    ...triggersOfGroups(groups, [...names, ...others.map(({ name }) => name)]),
  ];
}

/** @returns undefined if the receiver does not exist or does not send emails */
export function mailReceiverOf(receivers: TriggersConfig["receivers"], name: string) {
  const receiver = Object.hasOwn(receivers, name) ? receivers[name] : undefined;
  return receiver?.type === "email" || receiver?.type === "sendmail" ? receiver : undefined;
}

/** Where in the joined configuration the fault is, and what was expected. */
export interface RelationFault {
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/** Anything that refers to receivers, commands or resources by name. */
interface Pointing {
  readonly notify?: readonly string[] | undefined;
  readonly run?: readonly string[] | undefined;
  readonly needs?: readonly string[] | undefined;
  readonly ends?: readonly string[] | undefined;
}

/** Finds faults that span several fields: names that do not exist, and duplicate trigger names. */
export function relationFaults(config: TriggersConfig): RelationFault[] {
  const faults: RelationFault[] = [];
  const seen = new Set<string>();
  const point = (of: Pointing, path: RelationFault["path"], key: keyof Pointing, kind: string, known: object) => {
    of[key]?.forEach((target, at) => {
      if (Object.hasOwn(known, target)) return;
      const near = closest(target, Object.keys(known));
      const there = Object.keys(known).slice(0, 20).join(", ") || "none";
      const hint = near === undefined ? `expected one of those configured: ${there}` : `did you mean ${near}?`;
      const message = `there is no ${kind} called ${target}, ${hint}`;
      faults.push({ path: [...path, key, at], message });
    });
  };
  const pointAll = (of: Pointing, path: RelationFault["path"]) => {
    point(of, path, "notify", "receiver", config.receivers);
    point(of, path, "run", "command", config.commands);
  };
  for (const [command, needing] of Object.entries(config.commands)) {
    point(needing, ["commands", command], "needs", "resource", config.resources);
    point(needing, ["commands", command], "ends", "command", config.commands);
  }
  config.triggers.forEach((trigger, index) => {
    if (seen.has(trigger.name)) {
      const message = `there is another trigger called ${trigger.name}, expected a unique name`;
      faults.push({ path: ["triggers", index, "name"], message });
    }
    seen.add(trigger.name);
    pointAll(trigger, ["triggers", index]);
  });
  config.routes.forEach((route, index) => {
    pointAll(route, ["routes", index]);
    route.escalate?.forEach((step, at) => {
      pointAll(step, ["routes", index, "escalate", at]);
    });
  });
  config.groups?.forEach((group, index) => {
    pointAll(group, ["groups", index]);
    group.rules.forEach((rule, at) => {
      if (!("record" in rule) || !isOwnMetric(rule.record)) return;
      const message = `${rule.record} has a meaning for Grate itself, expected another name`;
      faults.push({ path: ["groups", index, "rules", at, "record"], message });
    });
  });
  for (const [name, receiver] of Object.entries(config.receivers)) {
    if (receiver.type !== "duty" || receiver.fallback === undefined) continue;
    const { fallback } = receiver;
    if (Object.hasOwn(config.receivers, fallback) && config.receivers[fallback]?.type !== "duty") continue;
    const message = `there is no receiver called ${fallback} that is not a duty roster itself`;
    faults.push({ path: ["receivers", name, "fallback"], message });
  }
  const { copy } = config["job-owners"] ?? {};
  if (copy !== undefined && mailReceiverOf(config.receivers, copy) === undefined) {
    const message = `there is no receiver called ${copy} of type email or sendmail`;
    faults.push({ path: ["job-owners", "copy"], message });
  }
  return faults;
}
