import type { z } from "zod";
import type { Me } from "../../../core/control-port/people-response.js";
import type { IdleFinding } from "../../../core/model/jobs/idle.js";
import {
  hasJobName,
  isEnded,
  type JobRecord,
  matchesJobSearch,
  type RespondingScheduler,
  type SchedulerNode,
} from "../../../core/model/jobs/scheduler.js";
import type { ControlPort, ControlResponse, ForwardedRequest } from "../../../viewer/client/control-client.js";

type Parameters = Readonly<Record<string, string | number | undefined>>;

type Headers = Readonly<Record<string, string>>;

/** A reader who is not signed in. */
export const READER: Me = {
  name: "",
  role: "anonymous",
  via: "anonymous",
  permissions: ["read"],
  jobs: "all",
  signInMethods: ["link"],
};

/**
 * A fake control port that serves a test's jobs. Its responses are validated against the same schemas as real
 * responses.
 */
export class FakeControl implements ControlPort {
  /** The jobs, newest first. */
  jobs: JobRecord[] = [];
  idle: IdleFinding[] = [];
  /** The schedulers that have responded. */
  schedulers: RespondingScheduler[] = [];
  /** Ganglia's hosts, as nodes of a scheduler called slurm. */
  nodes: (SchedulerNode & { cluster: string; host: string })[] = [];
  isOpen = true;
  readonly requests: string[] = [];
  /** Identifies the user from a request's headers. */
  identify: (headers: Headers) => Me = () => READER;
  /** Handles requests that the viewer forwards. */
  respond: (request: ForwardedRequest, headers: Headers) => Partial<ControlResponse> = () => ({});

  withHeaders(headers: Headers): FakeControl {
    // Return a view of the same control port with different headers.
    return Object.create(this, { headers: { value: { ...this.headers, ...headers } } });
  }

  readonly headers: Headers = {};

  async forward(request: ForwardedRequest): Promise<ControlResponse | undefined> {
    if (!this.isOpen) return undefined;
    return { status: 200, text: "{}", retryAfter: "", ...this.respond(request, this.headers) };
  }

  async hasToken(): Promise<boolean> {
    return this.isOpen;
  }

  async read<S extends z.ZodType>(path: string, parameters: Parameters, schema: S): Promise<z.output<S> | undefined> {
    this.requests.push(`${path} ${JSON.stringify(parameters)}`);
    if (!this.isOpen) return undefined;
    const { jobs, schedulers, idle, nodes } = this;
    const slurm = { source: "slurm", timeMs: Number.MAX_SAFE_INTEGER, everyMs: 30_000, nodes, unmatched: [] };
    const found = jobs.filter(createJobPredicate(parameters));
    const limit = Number(parameters["limit"] ?? 100);
    if (parameters["order"] === "longest") found.sort((a, b) => b.endMs - b.startMs - (a.endMs - a.startMs));
    const responses: Readonly<Record<string, unknown>> = {
      "/jobs": {
        jobs: found.slice(0, limit),
        schedulers,
        more: found.length > limit,
        running: found.filter((job) => !isEnded(job)).length,
      },
      "/me": this.identify(this.headers),
      "/explain-job": {
        idle: idle.filter((finding) => finding.jobs.includes(String(parameters["id"]).replace("slurm/", ""))),
      },
      "/scheduler": { schedulers: nodes.length === 0 ? [] : [slurm] },
    };
    return responses[path] === undefined ? undefined : schema.parse(JSON.parse(JSON.stringify(responses[path])));
  }
}

function createJobPredicate({
  from = 0,
  to = 9e12,
  id,
  user,
  cluster,
  host,
  state,
  find,
}: Parameters): (job: JobRecord) => boolean {
  return (job) =>
    job.startMs <= Number(to) * 1_000 &&
    (job.endMs === 0 || job.endMs >= Number(from) * 1_000) &&
    (id === undefined || (!job.isHidden && hasJobName(job, String(id)))) &&
    (user === undefined || job.user === user) &&
    (cluster === undefined || job.cluster === cluster) &&
    (state === undefined || isEnded(job) === (state === "ended")) &&
    (find === undefined || matchesJobSearch(job, String(find))) &&
    (host === undefined || job.hosts.includes(String(host)));
}

/** Creates a scheduler node that by default is in service and has no jobs. */
export function makeNode(host: string, node: Partial<SchedulerNode> = {}): FakeControl["nodes"][number] {
  return {
    cluster: "khab",
    host,
    name: host,
    state: "available",
    reason: "",
    reasonSinceMs: 0,
    cores: 32,
    allocatedCores: 0,
    partitions: ["batch"],
    features: [],
    ...node,
  };
}

/** Creates a job that by default makes good use of its hosts. */
export function makeJob(job: Partial<JobRecord> & Pick<JobRecord, "id" | "hosts" | "startMs">): JobRecord {
  const { hosts, startMs, endMs = 0 } = job;
  return {
    name: "solve",
    user: "lchen",
    account: "physics",
    partition: "batch",
    source: "slurm",
    cluster: "khab",
    state: endMs === 0 ? "running" : "completed",
    nodes: hosts,
    cores: 32 * hosts.length,
    gpus: 0,
    submitMs: startMs - 60_000,
    endMs,
    limitMs: 24 * 3_600_000,
    usedShares: hosts.map(() => 0.97),
    ...job,
  };
}
