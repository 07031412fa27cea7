/**
 * The emulated cluster: values depend only on time, contain the faults that pages and triggers need, and look like a real
 * gmond's.
 */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { EmulatedCluster } from "../../../sensors/emulated/cluster.js";
import { METRICS } from "../../../sensors/emulated/metrics.js";
import { Racks, SERVERS, storyOf, thisMorningMs } from "../../../sensors/emulated/scenario.js";
import { RecordingSink } from "../../support/recording-sink.js";

const AS_OF_MS = Date.parse("2026-12-17T15:35:12.345Z");

const clusterOf = (hostCount: number, seed = 1) => new EmulatedCluster({ seed, hostCount, asOfMs: AS_OF_MS });
const hostsOf = (hostCount: number) => Array.from({ length: hostCount }, (_, host) => host);

/** Times from a day before to some hours after, in no particular order. */
const times = Array.from({ length: 97 }, (_, i) => AS_OF_MS + 4 * HOUR_MS - ((i * 37) % 97) * 17.3 * MINUTE_MS);

describe("a function of time", () => {
  test("earlier calls make no difference", () => {
    const used = clusterOf(40);
    for (const timeMs of times) {
      for (const host of hostsOf(40)) {
        const isSame =
          JSON.stringify(used.readingOf(host, timeMs)) === JSON.stringify(clusterOf(40).readingOf(host, timeMs));
        if (!isSame) expect.unreachable(`host ${host} at ${timeMs}`);
      }
    }
  });

  test("another seed gives another day", () => {
    expect(clusterOf(40, 2).readingOf(3, AS_OF_MS)).not.toEqual(clusterOf(40).readingOf(3, AS_OF_MS));
  });

  test("with short jobs, 1,000 hosts run about 10,000 jobs a day", () => {
    const { schedule } = new EmulatedCluster({ seed: 1, hostCount: 1_000, asOfMs: AS_OF_MS, hasShortJobs: true });
    expect([...schedule.jobs(AS_OF_MS - 24 * HOUR_MS, AS_OF_MS)].length / 10_000).toBeCloseTo(1.1, 0.7);
  });

  test("all values are plausible", () => {
    const cluster = clusterOf(40);
    for (const timeMs of times) {
      for (const host of hostsOf(40 + SERVERS.length)) {
        const reading = cluster.readingOf(host, timeMs);
        const { userPercent, systemPercent, waitPercent, idlePercent } = reading.state;
        expect(userPercent + systemPercent + waitPercent + idlePercent).toBeCloseTo(100, 6);
        for (const { meta, valueIn } of METRICS) {
          const value = valueIn(reading);
          const isPossible = typeof value === "string" || (value >= 0 && (meta.units !== "%" || value <= 100));
          if (!isPossible) expect.unreachable(`${meta.name} is ${value} on host ${host} at ${timeMs}`);
        }
      }
    }
  });
});

describe("jobs", () => {
  test("each host has one at a time, and the list of jobs agrees with the hosts", () => {
    const cluster = clusterOf(200);
    for (const timeMs of times.slice(0, 20)) {
      const listed = new Map<number, number>();
      for (const { id, firstHost, hostCount, startMs, endMs } of cluster.schedule.jobs(timeMs, timeMs + 1)) {
        if (startMs > timeMs || endMs <= timeMs) continue;
        for (let host = firstHost; host < firstHost + hostCount; host++) {
          expect(listed.has(host)).toBe(false);
          listed.set(host, id);
        }
      }
      const asked = hostsOf(200).flatMap((host) => {
        const job = cluster.jobOn(host, timeMs);
        return job === undefined || job.startMs > timeMs ? [] : [[host, job.id] as const];
      });
      expect([...listed].sort(([a], [b]) => a - b)).toEqual(asked);
    }
  });

  test("ids are unique, and most of the cluster is in use", () => {
    const cluster = clusterOf(200);
    const jobs = [...cluster.schedule.jobs(AS_OF_MS - 24 * HOUR_MS, AS_OF_MS)];
    expect(new Set(jobs.map(({ id }) => id)).size).toBe(jobs.length);
    const used = hostsOf(200).filter((host) => cluster.readingOf(host, AS_OF_MS).state.userPercent > 20);
    expect(used.length).toBeGreaterThan(100);
    expect(used.length).toBeLessThan(198);
  });
});

describe("the story", () => {
  test("no host has two roles, whatever the size of the cluster", () => {
    for (let hostCount = 8; hostCount <= 2_000; hostCount++) {
      const {
        hotHost: _,
        swappingAgain: __,
        slowHour: ___,
        idleJob,
        ...others
      } = storyOf(new Racks(hostCount), AS_OF_MS);
      const cast = [idleJob, ...Object.values(others)].flatMap(({ firstHost, hostCount }) =>
        Array.from({ length: hostCount }, (_, i) => firstHost + i),
      );
      const isCast = new Set(cast).size === cast.length && cast.every((host) => host >= 0 && host < hostCount);
      if (!isCast || Object.values(others).some((part) => part.hostCount < 1)) expect.unreachable(`${hostCount} hosts`);
    }
  });

  test("the hot host belongs to the job that keeps it busy", () => {
    for (let hostCount = 8; hostCount <= 2_000; hostCount++) {
      const { hotHost, hotJob } = storyOf(new Racks(hostCount), AS_OF_MS);
      const at = hotHost.firstHost - hotJob.firstHost;
      if (at < 0 || at >= hotJob.hostCount) expect.unreachable(`${hostCount} hosts`);
    }
  });

  test("at present, one host is hot, one has been dead for an hour, and a rack was silent for 45 minutes", () => {
    const cluster = clusterOf(200);
    const { outage, deadHost, hotHost } = cluster.story;
    const silent = (timeMs: number) => hostsOf(200).filter((host) => cluster.silentSinceMs(host, timeMs) !== undefined);
    expect(silent(AS_OF_MS)).toEqual([deadHost.firstHost]);
    expect(cluster.silentSinceMs(deadHost.firstHost, AS_OF_MS)).toBe(AS_OF_MS - 66 * MINUTE_MS);
    expect(silent(outage.fromMs - 1)).toEqual([]);
    expect(silent(outage.fromMs)).toEqual(hostsOf(200).slice(120, 160));
    expect(silent(outage.fromMs + 45 * MINUTE_MS - 1)).toHaveLength(40);
    expect(silent(outage.fromMs + 50 * MINUTE_MS)).toEqual([]);
    const hot = hostsOf(200).filter((host) => cluster.readingOf(host, AS_OF_MS).cpuCelsius > 90);
    expect(hot).toEqual([hotHost.firstHost]);
  });

  test("in the slow hour one job fills the file server, and many hosts wait", () => {
    const cluster = clusterOf(200);
    const { fromMs } = cluster.story.slowHour;
    const seen = (timeMs: number) => {
      const states = hostsOf(200).map((host) => cluster.readingOf(host, timeMs).state);
      const senders = hostsOf(200).filter((host) => (states[host]?.sentBytesPerS ?? 0) > 2e8);
      return {
        isBusy: cluster.readingOf(200 + SERVERS.indexOf("nfs1"), timeMs).state.diskBusyPercent > 90,
        manyWait: states.filter(({ waitPercent }) => waitPercent > 10).length > 80,
        senders: senders.map((host) => cluster.jobOn(host, timeMs)?.program.name),
      };
    };
    const quiet = { isBusy: false, manyWait: false, senders: [] };
    const slow = { isBusy: true, manyWait: true, senders: Array(6).fill("blast-db") };
    expect([-1, 30, 61].map((minutes) => seen(fromMs + minutes * MINUTE_MS))).toEqual([quiet, slow, quiet]);
  });

  test("whenever the demo starts, the slow hour was in the last morning, and no absence is near it or another", () => {
    for (let asOfMs = AS_OF_MS; asOfMs < AS_OF_MS + 24 * HOUR_MS; asOfMs += 10 * MINUTE_MS) {
      const { slowHour, outage, maintenance } = storyOf(new Racks(200), asOfMs, thisMorningMs(asOfMs));
      expect(new Date(slowHour.toMs).getHours()).toBeLessThan(11);
      const agesH = [slowHour, outage, maintenance].map(({ fromMs }) => (asOfMs - fromMs) / HOUR_MS);
      const [first = 0, second = 0, third = 0] = agesH.sort((a, b) => a - b);
      expect(Math.min(first, second - first, third - second, 24 - third)).toBeGreaterThanOrEqual(3);
    }
  });

  test.each([8, 80, 200, 2_000])(
    "in a cluster of %i the hot host stays hot, and no other one gets hot",
    (hostCount) => {
      for (let seed = 1; seed < 10; seed++) {
        const cluster = clusterOf(hostCount, seed);
        for (let hour = 0; hour < 24; hour++) {
          const celsius = (host: number) => cluster.readingOf(host, AS_OF_MS - HOUR_MS + hour * HOUR_MS).cpuCelsius;
          const hottest = celsius(cluster.story.hotHost.firstHost);
          expect(hottest).toBeGreaterThan(91);
          expect(hottest).toBeLessThan(100);
          expect(celsius(seed % 5)).toBeLessThan(75);
        }
      }
    },
  );
});

test("metrics are described as by a gmond", () => {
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
