/**
 * Tests the emulated cluster. Its values must depend only on time, resemble those of a real gmond, and include the
 * problems needed to demonstrate pages and triggers.
 */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { EmulatedCluster } from "../../../sensors/emulated/cluster.js";
import { METRICS } from "../../../sensors/emulated/metrics.js";
import { createScenario, getThisMorningMs, Racks, SERVERS } from "../../../sensors/emulated/scenario.js";
import { RecordingSink } from "../../support/recording-sink.js";

const AS_OF_MS = Date.parse("2026-12-17T15:35:12.345Z");

const createCluster = (hostCount: number, seed = 1) => new EmulatedCluster({ seed, hostCount, asOfMs: AS_OF_MS });
const listHosts = (hostCount: number) => Array.from({ length: hostCount }, (_, host) => host);

/** Unordered timestamps, ranging from a day before the reference time to a few hours after it. */
const times = Array.from({ length: 97 }, (_, i) => AS_OF_MS + 4 * HOUR_MS - ((i * 37) % 97) * 17.3 * MINUTE_MS);

describe("values as a function of time", () => {
  test("values do not depend on earlier calls", () => {
    const used = createCluster(40);
    for (const timeMs of times) {
      for (const host of listHosts(40)) {
        const isSame =
          JSON.stringify(used.computeReading(host, timeMs)) ===
          JSON.stringify(createCluster(40).computeReading(host, timeMs));
        if (!isSame) expect.unreachable(`host ${host} at ${timeMs}`);
      }
    }
  });

  test("a different seed produces different readings", () => {
    expect(createCluster(40, 2).computeReading(3, AS_OF_MS)).not.toEqual(createCluster(40).computeReading(3, AS_OF_MS));
  });

  test("with short jobs, 1,000 hosts run about 10,000 jobs a day", () => {
    const { schedule } = new EmulatedCluster({ seed: 1, hostCount: 1_000, asOfMs: AS_OF_MS, hasShortJobs: true });
    expect([...schedule.listJobs(AS_OF_MS - 24 * HOUR_MS, AS_OF_MS)].length / 10_000).toBeCloseTo(1.1, 0.7);
  });

  test("all values are plausible", () => {
    const cluster = createCluster(40);
    for (const timeMs of times) {
      for (const host of listHosts(40 + SERVERS.length)) {
        const reading = cluster.computeReading(host, timeMs);
        const { userPercent, systemPercent, waitPercent, idlePercent } = reading.state;
        expect(userPercent + systemPercent + waitPercent + idlePercent).toBeCloseTo(100, 6);
        for (const { meta, getValue: valueIn } of METRICS) {
          const value = valueIn(reading);
          const isPlausible = typeof value === "string" || (value >= 0 && (meta.units !== "%" || value <= 100));
          if (!isPlausible) expect.unreachable(`${meta.name} is ${value} on host ${host} at ${timeMs}`);
        }
      }
    }
  });
});

describe("jobs", () => {
  test("each host runs one job at a time, and the job list agrees with the hosts", () => {
    const cluster = createCluster(200);
    for (const timeMs of times.slice(0, 20)) {
      const listed = new Map<number, number>();
      for (const { id, firstHost, hostCount, startMs, endMs } of cluster.schedule.listJobs(timeMs, timeMs + 1)) {
        if (startMs > timeMs || endMs <= timeMs) continue;
        for (let host = firstHost; host < firstHost + hostCount; host++) {
          expect(listed.has(host)).toBe(false);
          listed.set(host, id);
        }
      }
      const jobsByHost = listHosts(200).flatMap((host) => {
        const job = cluster.findJob(host, timeMs);
        return job === undefined || job.startMs > timeMs ? [] : [[host, job.id] as const];
      });
      expect([...listed].sort(([a], [b]) => a - b)).toEqual(jobsByHost);
    }
  });

  test("job IDs are unique, and most of the cluster is in use", () => {
    const cluster = createCluster(200);
    const jobs = [...cluster.schedule.listJobs(AS_OF_MS - 24 * HOUR_MS, AS_OF_MS)];
    expect(new Set(jobs.map(({ id }) => id)).size).toBe(jobs.length);
    const used = listHosts(200).filter((host) => cluster.computeReading(host, AS_OF_MS).state.userPercent > 20);
    expect(used.length).toBeGreaterThan(100);
    expect(used.length).toBeLessThan(198);
  });
});

describe("the scenario", () => {
  test("no host has two roles, whatever the size of the cluster", () => {
    for (let hostCount = 8; hostCount <= 2_000; hostCount++) {
      const {
        hotHost: _,
        swappingAgain: __,
        slowHour: ___,
        idleJob,
        ...others
      } = createScenario(new Racks(hostCount), AS_OF_MS);
      const hostsWithRoles = [idleJob, ...Object.values(others)].flatMap(({ firstHost, hostCount }) =>
        Array.from({ length: hostCount }, (_, i) => firstHost + i),
      );
      const areRolesValid =
        new Set(hostsWithRoles).size === hostsWithRoles.length &&
        hostsWithRoles.every((host) => host >= 0 && host < hostCount);
      if (!areRolesValid || Object.values(others).some((part) => part.hostCount < 1))
        expect.unreachable(`${hostCount} hosts`);
    }
  });

  test("the hot host is allocated to the job that keeps it busy", () => {
    for (let hostCount = 8; hostCount <= 2_000; hostCount++) {
      const { hotHost, hotJob } = createScenario(new Racks(hostCount), AS_OF_MS);
      const at = hotHost.firstHost - hotJob.firstHost;
      if (at < 0 || at >= hotJob.hostCount) expect.unreachable(`${hostCount} hosts`);
    }
  });

  test("at the reference time, one host is hot, one has been dead for an hour, and a rack has had a 45-minute outage", () => {
    const cluster = createCluster(200);
    const { outage, deadHost, hotHost } = cluster.scenario;
    const findSilentHosts = (timeMs: number) =>
      listHosts(200).filter((host) => cluster.getSilentSinceMs(host, timeMs) !== undefined);
    expect(findSilentHosts(AS_OF_MS)).toEqual([deadHost.firstHost]);
    expect(cluster.getSilentSinceMs(deadHost.firstHost, AS_OF_MS)).toBe(AS_OF_MS - 66 * MINUTE_MS);
    expect(findSilentHosts(outage.fromMs - 1)).toEqual([]);
    expect(findSilentHosts(outage.fromMs)).toEqual(listHosts(200).slice(120, 160));
    expect(findSilentHosts(outage.fromMs + 45 * MINUTE_MS - 1)).toHaveLength(40);
    expect(findSilentHosts(outage.fromMs + 50 * MINUTE_MS)).toEqual([]);
    const hot = listHosts(200).filter((host) => cluster.computeReading(host, AS_OF_MS).cpuCelsius > 90);
    expect(hot).toEqual([hotHost.firstHost]);
  });

  test("during the slow hour, one job saturates the file server and many hosts have high I/O wait", () => {
    const cluster = createCluster(200);
    const { fromMs } = cluster.scenario.slowHour;
    const observe = (timeMs: number) => {
      const states = listHosts(200).map((host) => cluster.computeReading(host, timeMs).state);
      const senders = listHosts(200).filter((host) => (states[host]?.sentBytesPerS ?? 0) > 2e8);
      return {
        isBusy: cluster.computeReading(200 + SERVERS.indexOf("nfs1"), timeMs).state.diskBusyPercent > 90,
        manyWait: states.filter(({ waitPercent }) => waitPercent > 10).length > 80,
        senders: senders.map((host) => cluster.findJob(host, timeMs)?.program.name),
      };
    };
    const quiet = { isBusy: false, manyWait: false, senders: [] };
    const slow = { isBusy: true, manyWait: true, senders: Array(6).fill("blast-db") };
    expect([-1, 30, 61].map((minutes) => observe(fromMs + minutes * MINUTE_MS))).toEqual([quiet, slow, quiet]);
  });

  test("the slow hour falls on the previous morning, well clear of both outages, regardless of when the demo starts", () => {
    for (let asOfMs = AS_OF_MS; asOfMs < AS_OF_MS + 24 * HOUR_MS; asOfMs += 10 * MINUTE_MS) {
      const { slowHour, outage, maintenance } = createScenario(new Racks(200), asOfMs, getThisMorningMs(asOfMs));
      expect(new Date(slowHour.toMs).getHours()).toBeLessThan(11);
      const agesH = [slowHour, outage, maintenance].map(({ fromMs }) => (asOfMs - fromMs) / HOUR_MS);
      const [first = 0, second = 0, third = 0] = agesH.sort((a, b) => a - b);
      expect(Math.min(first, second - first, third - second, 24 - third)).toBeGreaterThanOrEqual(3);
    }
  });

  test.each([8, 80, 200, 2_000])(
    "in a cluster of %i hosts, the hot host stays hot and no other host gets hot",
    (hostCount) => {
      for (let seed = 1; seed < 10; seed++) {
        const cluster = createCluster(hostCount, seed);
        for (let hour = 0; hour < 24; hour++) {
          const getCelsius = (host: number) =>
            cluster.computeReading(host, AS_OF_MS - HOUR_MS + hour * HOUR_MS).cpuCelsius;
          const hottest = getCelsius(cluster.scenario.hotHost.firstHost);
          expect(hottest).toBeGreaterThan(91);
          expect(hottest).toBeLessThan(100);
          expect(getCelsius(seed % 5)).toBeLessThan(75);
        }
      }
    },
  );
});

test("metrics have the same metadata as in gmond", () => {
  const sink = new RecordingSink();
  const document = readFileSync("test/fixtures/ganglia-3.7.2/gmond-8649.xml");
  new GangliaXmlReader({ source: "gmond", sink }).read(document, AS_OF_MS);
  const [host] = Object.values(sink.recorded("probe").hosts);
  const ours = Object.fromEntries(METRICS.map(({ meta }) => [meta.name, meta]));
  const { cpu_clock, cpu_temp, fan_speed, power, ...stock } = ours;
  expect(stock).toEqual(host?.metas);
  expect([cpu_clock, cpu_temp, fan_speed, power].map((meta) => meta?.units)).toEqual([
    "MHz",
    "Celsius",
    "RPM",
    "Watts",
  ]);
});
