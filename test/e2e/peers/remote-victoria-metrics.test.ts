/** Runs the archive contract tests against a real VictoriaMetrics. */
import { afterAll, describe, expect, test } from "vitest";
import { describeArchive } from "../../contract/archive-contract.js";
import { openRemote, parseRemoteConfig } from "../../storage/remote/support/remote.js";
import { getSkipReason, type Server, startVictoriaMetrics } from "../../storage/remote/support/servers.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";

const skipReason = getSkipReason("victoria-metrics");

describe.skipIf(skipReason !== undefined)(
  `VictoriaMetrics${skipReason === undefined ? "" : ` (${skipReason})`}`,
  () => {
    const data = createTemporaryDirectory();
    let starting: Promise<Server> | undefined;
    const getServer = () => {
      starting ??= startVictoriaMetrics(data.path);
      return starting;
    };
    afterAll(async () => {
      await (await starting)?.stop();
      data.remove();
    });

    let runs = 0;

    describeArchive("remote, VictoriaMetrics", async () => {
      const { url } = await getServer();
      // Each test sees only its own series.
      const labels = { run: String(++runs) };
      const config = parseRemoteConfig({ write: `${url}/api/v1/write`, query: url, since: "2020-01-01", labels });
      const archives = [openRemote(config)];
      return {
        archive: archives[0] as (typeof archives)[number],
        settle: async () => {
          expect((await fetch(`${url}/internal/force_flush`)).status).toBe(200);
        },
        reopen: async () => {
          const archive = openRemote(config);
          archives.push(archive);
          await fetch(`${url}/internal/force_flush`);
          return archive;
        },
        cleanup: async () => {
          for (const archive of archives) await archive.close();
        },
      };
    }, ["text", "exact times", "bucketMany", "coverage"]);

    test("the contract tests actually ran", async () => {
      expect(runs).toBeGreaterThan(50);
    });
  },
);
