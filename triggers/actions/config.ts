/**
 * Configuration of the programs that triggers and users can run, and of the limits on how many hosts they may affect at
 * once. Keys match the YAML; durations are converted to ms.
 */

import { z } from "zod";
import { printable, printableName } from "../../core/base/printable.js";
import { createRefinement, duration, hostPatterns, name } from "../../core/config/fields.js";
import { compileHostPatterns } from "../../core/config/host-pattern.js";
import { type NamedHosts, NOT_NAMED } from "../../core/config/named-hosts.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { fillPlaceholders, findPlaceholderProblem } from "../../core/model/util/placeholders.js";
import type { ProcessJob } from "../../core/process/process-runner.js";
import { condition, hasHost } from "../definition/condition-text.js";
import type { CommandJob } from "../state/command-states.js";

const CLUSTER_LENGTH_MAX = 512;

/** Creates the schema for a resource name: "drain", or "drain@khab" for the hosts of one cluster. */
const createResourceNameSchema = () =>
  z
    .string()
    .max(64 + 1 + CLUSTER_LENGTH_MAX)
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}(?:@[^\p{Cc}]+)?$/u, 'expected a name such as "drain" or "drain@khab"');

const CAPACITY_EXPECTED = 'expected a number of hosts, or a percentage such as "2%"';

const createCapacitySchema = () =>
  z
    .union(
      [
        z.number().int().min(1).max(1_000_000),
        z
          .string()
          .regex(/^\d{1,3}(?:\.\d{1,3})?%$/)
          .refine((text) => Number.parseFloat(text) <= 100),
      ],
      CAPACITY_EXPECTED,
    )
    .meta({ title: "number or percentage" });

export const resourcesSchema = z
  .record(createResourceNameSchema(), createCapacitySchema())
  .default({})
  .describe("Maximum number of hosts that commands may affect at the same time, per resource name: { drain: 2% }");

const createArgumentSchema = () =>
  z
    .string()
    .max(4_096)
    .refine((text) => !text.includes("\0"), "must not contain NUL characters")
    .superRefine(createRefinement(findArgumentProblem));

/**
 * Creates the schema for a program and its arguments. Programs are run without a shell. A program of the form unix:PATH
 * is invoked through a socket.
 */
const createProgramSchema = () =>
  z
    .array(createArgumentSchema())
    .min(1, "expected a program and its arguments")
    .max(1_000)
    .superRefine((argv, context) => {
      const first = argv[0] ?? "";
      const isResolvable = /^(?:unix:)?\/|^[^/]+$/.test(first);
      if (!isResolvable || first.includes("{{")) {
        const message = `expected a program with its full path, a name to look up in PATH, or unix: with a socket path; found ${JSON.stringify(first)}`;
        context.addIssue({ code: "custom", path: [0], message });
      }
    });

const commandSchema = z
  .strictObject({
    run: createProgramSchema().meta({ description: "The program and its arguments, started without a shell" }),
    undo: createProgramSchema().optional().describe("Runs after the alert has cleared, if `run` succeeded"),
    "by-hand": z.enum(["operators", "admins"]).optional().describe("The role that may run the command manually"),
    description: z
      .string()
      .max(500)
      .default("")
      .describe("Shown before a user runs the command manually; should explain what happens to running jobs"),
    ends: z
      .array(name())
      .max(20)
      .optional()
      .describe(
        "Commands that this command reverses (for example, resume reverses drain). The `undo` of a reversed command is skipped",
      ),
    "only-if": createProgramSchema()
      .optional()
      .describe(
        "Runs right before `run` and `undo`: exit code 0 allows the step, 1 skips it, and any other code is reported as a failed check",
      ),
    verify: condition()
      .optional()
      .describe("PromQL condition that must become true for the host after the command runs"),
    "verify-within": duration({ minMs: 1_000, maxMs: 7 * DAY_MS })
      .prefault("10m")
      .describe("Time limit for the `verify` condition to become true"),
    "dry-run": z
      .boolean("expected true or false")
      .default(false)
      .describe("Records the command in the history without running it"),
    timeout: duration({ minMs: 100, maxMs: DAY_MS })
      .prefault("30s")
      .describe("Timeout after which the process receives SIGTERM, followed by SIGKILL five seconds later"),
    hosts: hostPatterns().prefault("*").describe("Restricts the command to these hosts"),
    needs: z
      .array(createResourceNameSchema())
      .min(1)
      .max(20)
      .optional()
      .describe(
        "Names of the `resources` that limit this command; by default, the command has its own limit of 5 hosts",
      ),
    "in-use-for": duration({ minMs: 1_000, maxMs: 366 * DAY_MS })
      .prefault("1d")
      .describe("How long a host counts toward the resource limit if the command is not undone"),
    env: z
      .record(
        z
          .string()
          .regex(/^(?!GRATE_)[A-Za-z_][A-Za-z0-9_]*$/, "must be a valid variable name and must not begin with GRATE_"),
        z
          .string()
          .max(32_768)
          .refine((text) => !text.includes("\0"), "must not contain NUL characters"),
      )
      .default({})
      .describe("Additional environment variables"),
  })
  .superRefine((command, context) => {
    if (command.undo !== undefined && command["only-if"] === undefined) {
      const message = '"undo" requires "only-if", a program that checks whether someone else has changed the host';
      context.addIssue({ code: "custom", path: ["undo"], message });
    }
    if (command.verify !== undefined && !hasHost(command.verify.expression)) {
      const message = 'the condition is evaluated per host, but its result has no label "host"';
      context.addIssue({ code: "custom", path: ["verify"], message });
    }
  });

export const commandsSchema = z
  .record(name(), commandSchema)
  .default({})
  .describe("Named commands that triggers and users can run for a host");

export type CommandConfig = z.output<typeof commandSchema>;

export interface CommandsConfig {
  readonly commands: Readonly<Record<string, CommandConfig>>;
  readonly resources: z.output<typeof resourcesSchema>;
}

/** The {{...}} placeholders allowed in command arguments. */
const PLACEHOLDERS = ["host", "node", "cluster", "trigger", "severity", "incident"] as const;
type Placeholder = (typeof PLACEHOLDERS)[number];
type ArgvValues = Readonly<Record<Placeholder, string>>;

/**
 * Whether the value is safe to use in an argument, meaning that no program can mistake it for an option, a path or
 * shell syntax.
 */
export function isSafeValue(value: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(value);
}

/** Returns the problem with a configured argument, or undefined if it is valid. */
export function findArgumentProblem(argument: string): string | undefined {
  return findPlaceholderProblem(argument, PLACEHOLDERS);
}

type FilledArgv = { readonly argv: readonly string[] } | { readonly rejection: string };

/**
 * Fills in the placeholders of a command line. Returns a rejection instead if a value is unsafe.
 * @param template already checked with findArgumentProblem
 */
export function fillArgv(template: readonly string[], values: ArgvValues): FilledArgv {
  let rejection: string | undefined;
  const argv = template.map((argument) =>
    fillPlaceholders(argument, (placeholder) => {
      const value = values[placeholder as Placeholder];
      if (!isSafeValue(value)) {
        rejection ??= `${placeholder} ${JSON.stringify(value)} cannot be used in an argument: only letters, digits, dots, dashes and underscores are allowed`;
      }
      return value;
    }),
  );
  return rejection === undefined ? { argv } : { rejection };
}

type Step = "run" | "undo";

/**
 * Returns the process to run for one host, or the reason why the command may not run there.
 * @param program defaults to the step's own program; only-if runs before it
 */
export type PrepareCommand = (
  job: CommandJob,
  step: Step,
  program?: Step | "only-if",
) => { readonly process: ProcessJob } | { readonly rejection: string };

/** Returns the scheduler's node name for a host, or undefined if no scheduler manages the host. */
export type NodeName = (cluster: string, host: string) => string | undefined;

/** Creates a function that checks whether a job may run on its host, and builds its arguments and environment. */
export function createCommandPreparer(
  commands: Readonly<Record<string, CommandConfig>>,
  nodeName: NodeName,
  namedHosts: () => NamedHosts,
): PrepareCommand {
  const hostTests = new Map(Object.entries(commands).map(([name, { hosts }]) => [name, compileHostPatterns(hosts)]));
  return (job, step, program = step) => {
    const command = commands[job.command];
    if (command === undefined) return { rejection: "the command is no longer in the configuration" };
    const { host = "", cluster = "" } = job.labels;
    if (host === "") return { rejection: "the alert is not about a single host" };
    const target = namedHosts().find(cluster, host);
    const node = nodeName(cluster, host) ?? target?.listedAs ?? host;
    const unsafe = [host, node].find((name) => !isSafeValue(name));
    if (unsafe !== undefined) {
      const quoted = JSON.stringify(printableName(unsafe));
      return {
        rejection: `host ${quoted} contains characters other than letters, digits, dots, dashes and underscores`,
      };
    }
    if (node.toUpperCase() === "ALL") return { rejection: `Slurm interprets the name ${node} as all nodes` };
    if (hostTests.get(job.command)?.(host) !== true) {
      return { rejection: `it may only run on hosts ${command.hosts.join(", ")}` };
    }
    // An undo follows a run, for which the host was named. It must not be prevented by a later change to the lists.
    if (target === undefined && step === "run") return { rejection: NOT_NAMED };
    const trigger = job.hand === undefined ? job.trigger : formatManualTrigger(job.hand.by);
    const filled = fillArgv(command[program] ?? [], { ...job, trigger, host, node, cluster });
    if ("rejection" in filled) return filled;
    return {
      process: { argv: filled.argv, env: buildEnvironment(job, step, node, command.env), timeoutMs: command.timeout },
    };
  };
}

/** Formats the name used in place of a trigger name for a manual run. */
const formatManualTrigger = (name: string) => `by-${name.replace(/[^A-Za-z0-9._-]/g, "_")}`;

function buildEnvironment(
  job: CommandJob,
  step: Step,
  node: string,
  configured: Readonly<Record<string, string>>,
): Record<string, string> {
  const { hand } = job;
  const common = {
    ...configured,
    GRATE_CLUSTER: printable(job.labels["cluster"] ?? "", 512),
    GRATE_HOST: job.labels["host"] ?? "",
    GRATE_NODE: node,
    GRATE_STEP: step,
  };
  if (hand !== undefined) {
    return {
      ...common,
      GRATE_TRIGGER: formatManualTrigger(hand.by),
      GRATE_USER: printableName(hand.by),
      GRATE_REASON: hand.why,
    };
  }
  return {
    ...common,
    GRATE_TRIGGER: job.trigger,
    GRATE_SEVERITY: job.severity,
    GRATE_INCIDENT: job.incident,
    GRATE_VALUE: job.evidence,
  };
}
