/**
 * Finds hosts whose state in the scheduler contradicts their state in Ganglia. There is no contradiction if both
 * consider a host unavailable, as with a drained node that is powered off.
 */
import { hostKey } from "../alerts/alert-location.js";
import type { NodeState, SchedulerNode } from "./scheduler.js";

/** The nodes in a scheduler's latest response. */
export interface ScheduledNodes {
  readonly source: string;
  /** Time of the response, in epoch ms. */
  readonly timeMs: number;
  readonly everyMs: number;
  readonly nodes: readonly (Pick<SchedulerNode, "state" | "allocatedCores"> & {
    readonly cluster: string;
    /** The host name in Ganglia. */
    readonly host: string;
  })[];
  /** Nodes that do not match any host in Ganglia. */
  readonly unmatched: readonly string[];
}

/** The state of a host in Ganglia. */
export interface SeenHost {
  readonly cluster: string;
  readonly host: string;
  readonly isUp: boolean;
}

interface DisagreementTexts {
  readonly one: string;
  readonly many: string;
  /** Recommended action. */
  readonly advice: string;
}

/**
 * Message templates for each kind of disagreement, most severe first. The variables are the number of hosts, their
 * names, and the name of the scheduler's source.
 */
export const DISAGREEMENT_TEXTS = {
  "allocated-but-dead": {
    one: "{source} has jobs on a host that does not report to Ganglia: {hosts}",
    many: "{source} has jobs on {count} hosts that do not report to Ganglia: {hosts}",
    advice:
      "If a host responds to ping, restart its gmond. If not, mark it as down in the scheduler, so that its jobs are restarted.",
  },
  "free-but-dead": {
    one: "{source} may start jobs on a host that does not report to Ganglia: {hosts}",
    many: "{source} may start jobs on {count} hosts that do not report to Ganglia: {hosts}",
    advice: "If a host responds to ping, restart its gmond. If not, drain it before jobs start there.",
  },
  "down-but-up": {
    one: "{source} lists a host as down, but it reports to Ganglia: {hosts}",
    many: "{source} lists {count} hosts as down, but they report to Ganglia: {hosts}",
    advice: "Check the scheduler daemon on the node, then return the node to service.",
  },
  "unknown-to-ganglia": {
    one: "{count} node of {source} matches no host in Ganglia: {hosts}",
    many: "{count} nodes of {source} match no host in Ganglia: {hosts}",
    advice:
      'If Ganglia has a different name for a node, add it to "host-names" in the configuration. If not, start gmond there.',
  },
  "unknown-to-scheduler": {
    one: "{count} host is named like a {source} node, but the scheduler does not list it: {hosts}",
    many: "{count} hosts are named like {source} nodes, but the scheduler does not list them: {hosts}",
    advice: 'Add hosts that are in service to the scheduler. Remove the others from Grate with "grate forget".',
  },
  silent: {
    one: "{source} is not responding, so its nodes cannot be compared with Ganglia's hosts",
    many: "{source} is not responding, so its nodes cannot be compared with Ganglia's hosts",
    advice: '"grate status" shows why.',
  },
} as const satisfies Record<string, DisagreementTexts>;

export type DisagreementKind = keyof typeof DISAGREEMENT_TEXTS;

export interface Disagreement {
  readonly kind: DisagreementKind;
  /** Name of the scheduler's source in the configuration. */
  readonly source: string;
  /** Host names as used by Ganglia, or by the scheduler for hosts that are unknown to Ganglia. */
  readonly hosts: readonly string[];
}

/** Number of missed polls after which the last response is too old to base advice on. */
const MISSED_POLLS_MAX = 2;
/** States in which the scheduler expects the node to be unreachable. */
const OFFLINE_STATES: ReadonlySet<NodeState> = new Set(["down", "powered-down", "rebooting", "unknown"]);

/**
 * Lists the contradictions between each scheduler and Ganglia, most severe first.
 * @param hosts only the hosts whose state is known; others are not compared
 */
export function findDisagreements(
  schedulers: readonly ScheduledNodes[],
  hosts: readonly SeenHost[],
  nowMs: number,
): Disagreement[] {
  const isUp = new Map(hosts.map((seen) => [hostKey(seen), seen.isUp]));
  const scheduledKeys = new Set(schedulers.flatMap(({ nodes }) => nodes.map(hostKey)));
  const unscheduledHosts = hosts.filter((seen) => !scheduledKeys.has(hostKey(seen)));
  const disagreements = schedulers.flatMap(({ source, timeMs, everyMs, nodes, unmatched }): Disagreement[] => {
    if (nowMs - timeMs > MISSED_POLLS_MAX * everyMs) return [{ kind: "silent", source, hosts: [] }];
    const createDisagreements = (kind: DisagreementKind, names: readonly string[]) =>
      names.length === 0 ? [] : [{ kind, source, hosts: names }];
    const findHostsByKind = (kind: DisagreementKind) =>
      nodes.filter((node) => classifyNode(node, isUp.get(hostKey(node))) === kind).map(({ host }) => host);
    const patterns = new Set(nodes.map(getNamePattern));
    return [
      ...(["allocated-but-dead", "free-but-dead", "down-but-up"] as const).flatMap((kind) =>
        createDisagreements(kind, findHostsByKind(kind)),
      ),
      ...createDisagreements("unknown-to-ganglia", unmatched),
      ...createDisagreements(
        "unknown-to-scheduler",
        unscheduledHosts.filter((seen) => patterns.has(getNamePattern(seen))).map(({ host }) => host),
      ),
    ];
  });
  const order = Object.keys(DISAGREEMENT_TEXTS);
  return disagreements.sort((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
}

function classifyNode(
  { state, allocatedCores }: ScheduledNodes["nodes"][number],
  isUp: boolean | undefined,
): DisagreementKind | undefined {
  if (isUp === undefined) return undefined;
  if (isUp) return state === "down" ? "down-but-up" : undefined;
  if (allocatedCores > 0 && !OFFLINE_STATES.has(state)) return "allocated-but-dead";
  return state === "available" ? "free-but-dead" : undefined;
}

/**
 * Reduces a host name to a pattern by masking its digits and dropping its domain. For example, node01 and
 * node17.cluster.local have the same pattern, whereas a head node (which the scheduler may not manage) has a different
 * one.
 */
function getNamePattern({ cluster, host }: Pick<SeenHost, "cluster" | "host">): string {
  const shortName = /^[\d.]+$/.test(host) ? host : host.replace(/\..*$/, "");
  return hostKey({ cluster, host: shortName.toLowerCase().replaceAll(/\d+/g, "#") });
}
