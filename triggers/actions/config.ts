/**
 * Programs that triggers and people start, and how many hosts they may use at the same time. Keys are as in the YAML; durations
 * are converted to ms.
 */
import { z } from "zod";
import { printable, printableName } from "../../core/base/printable.js";
import { checkedBy, duration, hostPatterns, name } from "../../core/config/fields.js";
import { hostTest } from "../../core/config/host-pattern.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { fillPlaceholders, placeholderFault } from "../../core/model/util/placeholders.js";
import type { ProcessJob } from "../../core/process/process-runner.js";
import { condition, hasHost } from "../definition/condition-text.js";
import type { CommandJob } from "../state/command-states.js";

const CLUSTER_LENGTH_MAX = 512;

/** "drain", or "drain@khab" for the hosts of one cluster. */
const resourceName = () =>
  z
    .string()
    .max(64 + 1 + CLUSTER_LENGTH_MAX)
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}(?:@[^\p{Cc}]+)?$/u, 'expected a name such as "drain" or "drain@khab"');

const CAPACITY_EXPECTED = 'expected a number of hosts, or a percentage such as "2%"';

const capacity = () =>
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
  .record(resourceName(), capacity())
  .default({})
  .describe("How many hosts commands may have in use at the same time, by name of the resource: { drain: 2% }");

const argument = () =>
  z
    .string()
    .max(4_096)
    .refine((text) => !text.includes("\0"), "expected no NUL character")
    .superRefine(checkedBy(argumentFault));

/** A program and its arguments, started without a shell; or unix:PATH and arguments for a program behind a socket. */
const program = () =>
  z
    .array(argument())
    .min(1, "expected a program and its arguments")
    .max(1_000)
    .superRefine((argv, context) => {
      const first = argv[0] ?? "";
      const isPlaceable = /^(?:unix:)?\/|^[^/]+$/.test(first);
      if (!isPlaceable || first.includes("{{")) {
        const message = `expected a program with its full path, a name to be found in PATH, or unix: with the path of a socket; found ${JSON.stringify(first)}`;
        context.addIssue({ code: "custom", path: [0], message });
      }
    });

const commandSchema = z
  .strictObject({
    run: program().meta({ description: "The program and its arguments, started without a shell" }),
    undo: program().optional().describe("Runs after the alert has cleared, if `run` succeeded"),
    "by-hand": z.enum(["operators", "admins"]).optional().describe("Who may run it on hosts of their choice"),
    description: z
      .string()
      .max(500)
      .default("")
      .describe("Shown before somebody runs it by hand: in particular what happens to running jobs"),
    ends: z
      .array(name())
      .max(20)
      .optional()
      .describe("Commands whose effect it ends, such as drain for resume: their `undo` no longer runs"),
    "only-if": program()
      .optional()
      .describe(
        "Runs right before `run` and `undo`: exit code 0 allows them, 1 does not, anything else is a failed check and is reported",
      ),
    verify: condition().optional().describe("PromQL that has to become true for the host"),
    "verify-within": duration({ minMs: 1_000, maxMs: 7 * DAY_MS })
      .prefault("10m")
      .describe("How long `verify` may take to become true"),
    "dry-run": z
      .boolean("expected true or false")
      .default(false)
      .describe("Runs nothing; the history shows what would run"),
    timeout: duration({ minMs: 100, maxMs: DAY_MS })
      .prefault("30s")
      .describe("After this time the program gets SIGTERM, and five seconds later SIGKILL"),
    hosts: hostPatterns().prefault("*").describe("The only hosts for which it may run"),
    needs: z
      .array(resourceName())
      .min(1)
      .max(20)
      .optional()
      .describe("Names in `resources`; without it, a resource of its own for 5 hosts"),
    "in-use-for": duration({ minMs: 1_000, maxMs: 366 * DAY_MS })
      .prefault("1d")
      .describe("How long a host counts as in use if nothing is undone"),
    env: z
      .record(
        z
          .string()
          .regex(/^(?!GRATE_)[A-Za-z_][A-Za-z0-9_]*$/, "expected a variable's name that does not begin with GRATE_"),
        z
          .string()
          .max(32_768)
          .refine((text) => !text.includes("\0"), "expected no NUL character"),
      )
      .default({})
      .describe("Additional environment variables"),
  })
  .superRefine((command, context) => {
    if (command.undo !== undefined && command["only-if"] === undefined) {
      const message = '"undo" needs "only-if", a program that says whether somebody else has changed the host';
      context.addIssue({ code: "custom", path: ["undo"], message });
    }
    if (command.verify !== undefined && !hasHost(command.verify.expression)) {
      const message = 'it is evaluated for one host, but its result has no label "host"';
      context.addIssue({ code: "custom", path: ["verify"], message });
    }
  });

export const commandsSchema = z
  .record(name(), commandSchema)
  .default({})
  .describe("Programs that triggers and people can run for a host, by a name of your choice");

export type CommandConfig = z.output<typeof commandSchema>;

export interface CommandsConfig {
  readonly commands: Readonly<Record<string, CommandConfig>>;
  readonly resources: z.output<typeof resourcesSchema>;
}

/** Placeholders, in {{...}}, that the arguments of a command may contain. */
const PLACEHOLDERS = ["host", "node", "cluster", "trigger", "severity", "incident"] as const;
type Placeholder = (typeof PLACEHOLDERS)[number];
type ArgvValues = Readonly<Record<Placeholder, string>>;

/** Whether the value is safe in an argument: no program can mistake it for an option, a path or shell syntax. */
export function isSafeValue(value: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(value);
}

/** @returns what is wrong with an argument in the configuration, or undefined */
export function argumentFault(argument: string): string | undefined {
  return placeholderFault(argument, PLACEHOLDERS);
}

type FilledArgv = { readonly argv: readonly string[] } | { readonly rejection: string };

/** @param template checked with argumentFault */
export function fillArgv(template: readonly string[], values: ArgvValues): FilledArgv {
  let rejection: string | undefined;
  const argv = template.map((argument) =>
    fillPlaceholders(argument, (placeholder) => {
      const value = values[placeholder as Placeholder];
      if (!isSafeValue(value)) {
        rejection ??= `${placeholder} ${JSON.stringify(value)} cannot be used in an argument, expected letters, digits, dots, dashes and underscores`;
      }
      return value;
    }),
  );
  return rejection === undefined ? { argv } : { rejection };
}

type Step = "run" | "undo";

/**
 * @param program defaults to that of the step; only-if runs before it
 * @returns what to run for one host, or why the command may not run there
 */
export type PrepareCommand = (
  job: CommandJob,
  step: Step,
  program?: Step | "only-if",
) => { readonly process: ProcessJob } | { readonly rejection: string };

/** The scheduler's name for a host, or the host's own name if no scheduler knows it. */
export type NodeName = (cluster: string, host: string) => string;

export function commandPreparer(commands: Readonly<Record<string, CommandConfig>>, nodeName: NodeName): PrepareCommand {
  const hostTests = new Map(Object.entries(commands).map(([name, { hosts }]) => [name, hostTest(hosts)]));
  return (job, step, program = step) => {
    const command = commands[job.command];
    if (command === undefined) return { rejection: "the command is no longer in the configuration" };
    const { host = "", cluster = "" } = job.labels;
    if (host === "") return { rejection: "the alert is not about a single host" };
    const node = nodeName(cluster, host);
    const unsafe = [host, node].find((name) => !isSafeValue(name));
    if (unsafe !== undefined) {
      const shown = JSON.stringify(printableName(unsafe));
      return { rejection: `host ${shown} has characters other than letters, digits, dots, dashes and underscores` };
    }
    // Anybody who can send a metric can make up a host with this name.
    if (node.toUpperCase() === "ALL") return { rejection: `for Slurm, the name ${node} means every node` };
    if (hostTests.get(job.command)?.(host) !== true) {
      return { rejection: `it may run only for hosts ${command.hosts.join(", ")}` };
    }
    const trigger = job.hand === undefined ? job.trigger : byName(job.hand.by);
    const filled = fillArgv(command[program] ?? [], { ...job, trigger, host, node, cluster });
    if ("rejection" in filled) return filled;
    return {
      process: { argv: filled.argv, env: environment(job, step, node, command.env), timeoutMs: command.timeout },
    };
  };
}

/** Replaces the trigger's name when a person runs the command. */
const byName = (name: string) => `by-${name.replace(/[^A-Za-z0-9._-]/g, "_")}`;

function environment(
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
    return { ...common, GRATE_TRIGGER: byName(hand.by), GRATE_USER: printableName(hand.by), GRATE_REASON: hand.why };
  }
  return {
    ...common,
    GRATE_TRIGGER: job.trigger,
    GRATE_SEVERITY: job.severity,
    GRATE_INCIDENT: job.incident,
    GRATE_VALUE: job.evidence,
  };
}
