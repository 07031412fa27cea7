/** Simulates how administrators respond to problems in the emulated cluster. */

import type { Clock } from "../../core/base/clock.js";
import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { createScenario, type Episode, getThisMorningMs, Racks } from "../../sensors/emulated/scenario.js";
import type { Reporting } from "../../triggers/engine/reporting.js";

interface Action {
  readonly atMs: number;
  readonly act: (reporting: Reporting) => void;
}

/**
 * Schedules each simulated administrator action.
 * @param asOfMs the reference time used for the emulated cluster
 */
export function scheduleAdminActions(reporting: Reporting, hosts: number, asOfMs: number, clock: Clock): void {
  for (const { atMs, act } of createActions(hosts, asOfMs)) {
    clock.setTimer(() => act(reporting), atMs - clock.nowMs());
  }
}

function createActions(hosts: number, asOfMs: number): Action[] {
  const racks = new Racks(hosts);
  const { maintenance, deadHost, fullDisk } = createScenario(racks, asOfMs, getThisMorningMs(asOfMs));
  const listHostNames = ({ firstHost, hostCount }: Episode) =>
    Array.from({ length: hostCount }, (_, i) => racks.getHostName(firstHost + i));
  return [
    {
      atMs: maintenance.fromMs - HOUR_MS,
      act: ({ operations }) => {
        const fromMs = Math.round(maintenance.fromMs - 10 * MINUTE_MS);
        const request = { kind: "maintenance", fromMs, forMs: 2 * HOUR_MS, why: "switch firmware upgrade" };
        operations.silence({ ...request, hosts: listHostNames(maintenance) }, "eva");
      },
    },
    {
      atMs: fullDisk.fromMs + 7 * HOUR_MS + 22 * MINUTE_MS,
      act: (reporting) => {
        const incident = reporting.incidents().find(({ trigger }) => trigger === "scratch-filling");
        if (incident === undefined || incident.firing === 0) return;
        const { id, version } = incident;
        reporting.operations.acknowledge({ incident: id, version, note: "asked rcosta to clean up" }, "tom");
      },
    },
    {
      atMs: deadHost.fromMs + 35 * MINUTE_MS,
      act: ({ operations }) => {
        const why = "power supply failed, replacement arrives on Thursday";
        operations.silence({ hosts: listHostNames(deadHost), forMs: 48 * HOUR_MS, why }, "eva");
      },
    },
  ];
}
