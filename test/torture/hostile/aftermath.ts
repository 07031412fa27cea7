import { createSocket } from "node:dgram";
import { statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { fetchControl } from "../../support/control-socket.js";
import { sendRequest } from "../../support/loopback.js";
import { CURRENT_EXAMPLES } from "../../support/packet-examples.js";
import { eventually } from "../../support/rig/eventually.js";
import type { Site } from "./site.js";
import { SOURCE_COUNTS } from "./sources.js";

/** Checks that every endpoint works after the attack, even for the hostile clients. */
export async function expectRecovered(site: Site): Promise<void> {
  const { ports, token, rrdDirectory } = site;
  const expectEventually = (what: string, check: () => Promise<void>) => eventually(what, check, 1_000);
  const buildViewerUrl = (path: string) => `http://127.0.0.1:${ports.viewer}${path}`;
  const fetchText = async (address: string) => {
    const response = await fetch(address);
    return `${response.status} ${await response.text()}`;
  };
  const fetchResult = async (query: string) => {
    const response = await fetchText(buildViewerUrl(`/prometheus/api/v1/query?query=${encodeURIComponent(query)}`));
    return /"value":\[[\d.]+,"([^"]+)"\]/.exec(response)?.[1] ?? response;
  };

  await expectEventually("the dump is complete", async () => {
    expect(await sendRequest(ports.dump, "\n")).toMatch(/<HOST NAME="n1"[\s\S]*<\/GANGLIA_XML>\s*$/);
  });
  await expectEventually("the query port answers", async () => {
    expect(await sendRequest(ports.query, "/calm/n1/load\n")).toMatch(/<METRIC NAME="load"/);
  });
  await expectEventually("the control port answers", async () => {
    const control = `http://127.0.0.1:${ports.control}`;
    expect(await fetchText(`${control}/livez`)).toBe("200 ok\n");
    const status = await fetchControl(`${control}/status`, { headers: { authorization: `Bearer ${token}` } });
    expect(`${status.status} ${await status.text()}`).toMatch(/^200 .*"calm"/);
  });
  for (const path of ["/", "/api/v1/overview", "/api/v1/alerts", "/graph.php?c=calm&h=n1&m=load"]) {
    await expectEventually(`${path} answers`, async () =>
      expect(await fetchText(buildViewerUrl(path))).toMatch(/^200 /),
    );
  }
  await expectEventually("packets count", async () => {
    const socket = createSocket("udp4");
    for (const packet of [CURRENT_EXAMPLES.metadata, CURRENT_EXAMPLES.gmetric]) {
      await new Promise((resolve) => socket.send(packet, ports.channel, "127.0.0.1", resolve));
    }
    socket.close();
    expect(await fetchResult('count(temp{cluster="channel"} == 42.5) > bool 0')).toBe("1");
  });
  await expectEventually("gmonds that behave again are heard", async () => {
    expect(await fetchResult('count(load{cluster=~"gmond-.*",host=~"g[0-9]+"})')).toBe(`${SOURCE_COUNTS.gmonds}`);
  });
  await expectEventually("exporters that behave again are heard", async () => {
    expect(await fetchResult("count(alive)")).toBe(`${SOURCE_COUNTS.exporters}`);
  });
  await expectEventually("RRD files are written", async () => {
    const { mtimeMs } = statSync(join(rrdDirectory, "calm/n1/load.rrd"));
    expect(systemClock.nowMs() - mtimeMs).toBeLessThan(60_000);
  });
  await site.alert();
}
