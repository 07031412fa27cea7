/** What a reader may see of the jobs and processes of other users, if those are hidden. */
import type { HostProcess } from "../model/jobs/host-processes.js";
import type { JobRecord } from "../model/jobs/scheduler.js";
import { definePublicFields } from "./fields.js";

const toEmpty = () => "";

/** Returns a job without anything that identifies it or its owner. Its hosts and its usage remain. */
export const toPublicJob = definePublicFields<JobRecord>({
  id: toEmpty,
  number: "private",
  name: toEmpty,
  user: toEmpty,
  account: toEmpty,
  partition: "public",
  state: "public",
  nodes: "public",
  cores: "public",
  gpus: "public",
  memoryMb: "public",
  submitMs: "public",
  startMs: "public",
  endMs: "public",
  limitMs: "public",
  exitCode: "public",
  source: "public",
  cluster: "public",
  hosts: "public",
  usedShares: "public",
  usedMemoryMb: "public",
  isHidden: "public",
});

/** Returns a process without anything that identifies it or its owner. */
export const toPublicProcess = definePublicFields<Omit<HostProcess, "uid"> & { readonly user: string }>({
  pid: () => 0,
  user: toEmpty,
  name: toEmpty,
  state: "public",
  cores: "public",
  memoryMb: "public",
});
