/**
 * Maps numeric metrics to the text metrics that explain why their value is 0. The evidence of an alert quotes the
 * explanation, as in "fs_mounted = 0: /scratch".
 */
export const REASON_METRICS: Readonly<Record<string, string>> = {
  source_up: "source_error",
  receiver_up: "receiver_error",
  collector_part_up: "collector_part_error",
  fs_mounted: "fs_missing",
  fs_responding: "fs_silent",
  gpu_ok: "gpu_faults",
};
