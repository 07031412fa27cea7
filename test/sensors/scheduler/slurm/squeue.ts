/** A fake squeue. */

const RUNNING = {
  JobArrayID: "48213",
  JobID: "48213",
  State: "RUNNING",
  exit_code: "0",
  UserName: "alice",
  Account: "physics",
  Partition: "batch",
  NumCPUs: "64",
  NumTasks: "8",
  "tres-alloc": "cpu=64,mem=4G,node=1,billing=64",
  "tres-per-job": "N/A",
  "tres-per-node": "N/A",
  "tres-per-task": "N/A",
  NumNodes: "1",
  MinMemory: "0",
  Feature: "(null)",
  ReqNodes: "",
  SubmitTime: "2025-12-22T07:51:40",
  StartTime: "2025-12-22T07:53:20",
  EndTime: "2025-12-22T08:53:20",
  TimeLimit: "1:00:00",
  NodeList: "cn001",
  Reason: "None",
  Name: "wrf",
};

/** Column values for a job. Omitted columns default to those of a running job. */
export type JobFacts = Readonly<Partial<typeof RUNNING>>;

/** Formats jobs as squeue does, with the columns and separators that --Format requests. */
export function squeue(argv: readonly string[], jobs: readonly JobFacts[]): string {
  const format = argv.find((arg) => arg.startsWith("--Format="))?.slice("--Format=".length) ?? "";
  const columns = format.split(",").map((column) => column.split(":0") as [keyof JobFacts, string]);
  const formatLine = (job: typeof RUNNING) => columns.map(([name, after]) => `${job[name]}${after}`).join("");
  return jobs.map((facts) => `${formatLine({ ...RUNNING, ...facts })}\n`).join("");
}
