/** Tests the job store on a full disk. Needs root. */

import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ALL_JOBS, createEndedJob, openJobStore } from "../../storage/jobs/job-store-support.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";

const tmpfs = mountTmpfs(2 ** 20);
test.skipIf(tmpfs === undefined)("saving fails atomically on a full disk and succeeds once space is available", () => {
  const path = tmpfs?.path ?? "";
  const store = openJobStore(join(path, "jobs.sqlite"));
  onTestFinished(() => {
    store.close();
    tmpfs?.remove();
  });
  store.save([createEndedJob("1")]);
  const filler = join(path, "filler");
  try {
    for (;;) appendFileSync(filler, Buffer.alloc(4_096));
  } catch {
    // The disk is full.
  }
  const many = Array.from({ length: 500 }, (_, i) => createEndedJob(String(i)));
  expect(() => store.save(many)).toThrow(expect.objectContaining({ code: "storage-full" }));
  expect(store.ended(ALL_JOBS)).toHaveLength(1);
  rmSync(filler);
  store.save(many.slice(0, 100));
  expect(store.ended(ALL_JOBS)).toHaveLength(100);
});
