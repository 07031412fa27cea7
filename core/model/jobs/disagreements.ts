/**
 * Finds contradictions between a scheduler and Ganglia about the same hosts. If both agree that a host is unavailable, such as
 * a drained node that is switched off, that is no contradiction.
 */
import { hostKey } from "../alerts/alert-place.js";
import type { NodeState, SchedulerNode } from "./scheduler.js";

/** The latest response of a scheduler. */
export interface ScheduledNodes {
  readonly source: string;
  /** Epoch ms. */
  readonly timeMs: number;
  readonly everyMs: number;
  readonly nodes: readonly (Pick<SchedulerNode, "state" | "allocatedCores"> & {
    readonly cluster: string;
    /** Name in Ganglia. */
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

interface Texts {
  readonly one: string;
  readonly many: string;
  /** Recommended action. */
  readonly advice: string;
}

/** By kind, most severe first. The variables are the number of hosts, their names, and the name of the scheduler's source. */
export const DISAGREEMENT_TEXTS = {
  "allocated-but-dead": {
    one: "{source} has jobs on a host that does not report to Ganglia: {hosts}",
    many: "{source} has jobs on {count} hosts that do not report to Ganglia: {hosts}",
    advice:
      "If a host answers ping, restart its gmond. If not, set it down in the scheduler, so that its jobs are restarted.",
  },
  "free-but-dead": {
    one: "{source} may start jobs on a host that does not report to Ganglia: {hosts}",
    many: "{source} may start jobs on {count} hosts that do not report to Ganglia: {hosts}",
    advice: "If a host answers ping, restart its gmond. If not, drain it before jobs start there.",
  },
  "down-but-up": {
    one: "{source} considers a host down that reports to Ganglia: {hosts}",
    many: "{source} considers {count} hosts down that report to Ganglia: {hosts}",
    advice: "Check the scheduler's daemon there, then return the node to service.",
  },
  "unknown-to-ganglia": {
    one: "{count} node of {source} matches no host in Ganglia: {hosts}",
    many: "{count} nodes of {source} match no host in Ganglia: {hosts}",
    advice:
      'If Ganglia has another name for a node, add it to "host-names" in the configuration. If not, start gmond there.',
  },
  "unknown-to-scheduler": {
    one: "{count} host is named like the nodes of {source}, which does not know it: {hosts}",
    many: "{count} hosts are named like the nodes of {source}, which does not know them: {hosts}",
    advice: 'Add hosts that are in service to the scheduler. Remove the others here with "grate forget".',
  },
  silent: {
    one: "{source} does not answer, so its nodes cannot be compared with Ganglia's hosts",
    many: "{source} does not answer, so its nodes cannot be compared with Ganglia's hosts",
    advice: '"grate status" shows why.',
  },
} as const satisfies Record<string, Texts>;

export type DisagreementKind = keyof typeof DISAGREEMENT_TEXTS;

export interface Disagreement {
  readonly kind: DisagreementKind;
  /** Name of the scheduler's source in the configuration. */
  readonly source: string;
  /** Names in Ganglia, or in the scheduler if Ganglia has none. */
  readonly hosts: readonly string[];
}

/** After this many missed responses, the previous one is too old to base advice on. */
const POLLS_MISSED = 2;
/** States in which the scheduler expects the node to be unreachable. */
const AWAY: ReadonlySet<NodeState> = new Set(["down", "powered-down", "rebooting", "unknown"]);

/** @param hosts only those whose state is known; others are not compared */
export function disagreementsOf(
  schedulers: readonly ScheduledNodes[],
  hosts: readonly SeenHost[],
  nowMs: number,
): Disagreement[] {
  const isUp = new Map(hosts.map((seen) => [hostKey(seen), seen.isUp]));
  const known = new Set(schedulers.flatMap(({ nodes }) => nodes.map(hostKey)));
  const strangers = hosts.filter((seen) => !known.has(hostKey(seen)));
  const found = schedulers.flatMap(({ source, timeMs, everyMs, nodes, unmatched }): Disagreement[] => {
    if (nowMs - timeMs > POLLS_MISSED * everyMs) return [{ kind: "silent", source, hosts: [] }];
    const those = (kind: DisagreementKind, names: readonly string[]) =>
      names.length === 0 ? [] : [{ kind, source, hosts: names }];
    const hostsWith = (kind: DisagreementKind) =>
      nodes.filter((node) => kindOf(node, isUp.get(hostKey(node))) === kind).map(({ host }) => host);
    const shapes = new Set(nodes.map(shapeOf));
    return [
      ...(["allocated-but-dead", "free-but-dead", "down-but-up"] as const).flatMap((kind) =>
        those(kind, hostsWith(kind)),
      ),
      ...those("unknown-to-ganglia", unmatched),
      ...those(
        "unknown-to-scheduler",
        strangers.filter((seen) => shapes.has(shapeOf(seen))).map(({ host }) => host),
      ),
    ];
  });
  const order = Object.keys(DISAGREEMENT_TEXTS);
  return found.sort((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
}

function kindOf(
  { state, allocatedCores }: ScheduledNodes["nodes"][number],
  isUp: boolean | undefined,
): DisagreementKind | undefined {
  if (isUp === undefined) return undefined;
  if (isUp) return state === "down" ? "down-but-up" : undefined;
  if (allocatedCores > 0 && !AWAY.has(state)) return "allocated-but-dead";
  return state === "available" ? "free-but-dead" : undefined;
}

/** Replaces numbers, so that node01 and node17.cluster.local match, but not a head node, which the scheduler need not know. */
function shapeOf({ cluster, host }: Pick<SeenHost, "cluster" | "host">): string {
  const short = /^[\d.]+$/.test(host) ? host : host.replace(/\..*$/, "");
  return hostKey({ cluster, host: short.toLowerCase().replaceAll(/\d+/g, "#") });
}
