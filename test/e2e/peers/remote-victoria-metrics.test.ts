/** The archive contract with a real VictoriaMetrics. */
import { afterAll, describe, expect, test } from "vitest";
import { archiveContract } from "../../contract/archive-contract.js";
import { openRemote, remoteConfig } from "../../storage/remote/support/remote.js";
import { missing, type Server, startVictoriaMetrics } from "../../storage/remote/support/servers.js";
import { temporaryDirectory } from "../../storage/support/temporary.js";

const fault = missing("victoria-metrics");

describe.skipIf(fault !== undefined)(`VictoriaMetrics${fault === undefined ? "" : ` (${fault})`}`, () => {
  const data = temporaryDirectory();
  let starting: Promise<Server> | undefined;
  const server = () => {
    starting ??= startVictoriaMetrics(data.path);
    return starting;
  };
  afterAll(async () => {
    await (await starting)?.stop();
    data.remove();
  });

  let runs = 0;

  archiveContract("remote, VictoriaMetrics", async () => {
    const { url } = await server();
    // Each test sees only its own series.
    const labels = { run: String(++runs) };
    const config = remoteConfig({ write: `${url}/api/v1/write`, query: url, since: "2020-01-01", labels });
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

  test("the contract was tested", async () => {
    expect(runs).toBeGreaterThan(50);
  });
});
