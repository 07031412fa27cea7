/** A control port with the jobs of a test. Its answers are checked like real ones. */
import type { z } from "zod";
import type { Me } from "../../../core/control-port/people-response.js";
import type { IdleFinding } from "../../../core/model/jobs/idle.js";
import {
  type AnsweringScheduler,
  isCalled,
  isEnded,
  isFound,
  type JobRecord,
  type SchedulerNode,
} from "../../../core/model/jobs/scheduler.js";
import type { ControlAnswer, ControlPort, PassedRequest } from "../../../viewer/client/control-client.js";

type Parameters = Readonly<Record<string, string | number | undefined>>;

type Headers = Readonly<Record<string, string>>;

/** Not signed in. */
export const READER: Me = {
  name: "",
  role: "anonymous",
  via: "anonymous",
  permissions: ["read"],
  jobs: "all",
  signInMethods: ["link"],
};

export class FakeControl implements ControlPort {
  /** Newest first. */
  jobs: JobRecord[] = [];
  idle: IdleFinding[] = [];
  /** That have answered. */
  schedulers: AnsweringScheduler[] = [];
  /** Ganglia's hosts, as nodes of a scheduler called slurm. */
  nodes: (SchedulerNode & { cluster: string; host: string })[] = [];
  isOpen = true;
  readonly asked: string[] = [];
  /** Finds the person by the headers of a request. */
  who: (headers: Headers) => Me = () => READER;
  /** Answers requests that the viewer forwards. */
  answer: (request: PassedRequest, headers: Headers) => Partial<ControlAnswer> = () => ({});

  as(headers: Headers): FakeControl {
    // The same control port, but with other headers.
    return Object.create(this, { headers: { value: { ...this.headers, ...headers } } });
  }

  readonly headers: Headers = {};

  async pass(request: PassedRequest): Promise<ControlAnswer | undefined> {
    if (!this.isOpen) return undefined;
    return { status: 200, text: "{}", retryAfter: "", ...this.answer(request, this.headers) };
  }

  async hasToken(): Promise<boolean> {
    return this.isOpen;
  }

  async read<S extends z.ZodType>(path: string, parameters: Parameters, schema: S): Promise<z.output<S> | undefined> {
    this.asked.push(`${path} ${JSON.stringify(parameters)}`);
    if (!this.isOpen) return undefined;
    const { jobs, schedulers, idle, nodes } = this;
    const slurm = { source: "slurm", timeMs: Number.MAX_SAFE_INTEGER, everyMs: 30_000, nodes, unmatched: [] };
    const found = jobs.filter(matching(parameters));
    const limit = Number(parameters["limit"] ?? 100);
    if (parameters["order"] === "longest") found.sort((a, b) => b.endMs - b.startMs - (a.endMs - a.startMs));
    const answers: Readonly<Record<string, unknown>> = {
      "/jobs": {
        jobs: found.slice(0, limit),
        schedulers,
        more: found.length > limit,
        running: found.filter((job) => !isEnded(job)).length,
      },
      "/me": this.who(this.headers),
      "/explain-job": {
        idle: idle.filter((finding) => finding.jobs.includes(String(parameters["id"]).replace("slurm/", ""))),
      },
      "/scheduler": { schedulers: nodes.length === 0 ? [] : [slurm] },
    };
    return answers[path] === undefined ? undefined : schema.parse(JSON.parse(JSON.stringify(answers[path])));
  }
}

function matching({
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
    (id === undefined || (!job.isHidden && isCalled(job, String(id)))) &&
    (user === undefined || job.user === user) &&
    (cluster === undefined || job.cluster === cluster) &&
    (state === undefined || isEnded(job) === (state === "ended")) &&
    (find === undefined || isFound(job, String(find))) &&
    (host === undefined || job.hosts.includes(String(host)));
}

/** By default in service and without jobs. */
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

/** By default it makes good use of its hosts. */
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
