/** Actions of the administrators of the emulated cluster, at the times of its problems. */

import type { Clock } from "../../core/base/clock.js";
import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { type Happening, Racks, storyOf, thisMorningMs } from "../../sensors/emulated/scenario.js";
import type { Reporting } from "../../triggers/engine/reporting.js";

interface Action {
  readonly atMs: number;
  readonly act: (reporting: Reporting) => void;
}

/** Sets a timer for each action. @param asOfMs as for the cluster */
export function letPeopleWork(reporting: Reporting, hosts: number, asOfMs: number, clock: Clock): void {
  for (const { atMs, act } of actionsOf(hosts, asOfMs)) {
    clock.setTimer(() => act(reporting), atMs - clock.nowMs());
  }
}

function actionsOf(hosts: number, asOfMs: number): Action[] {
  const racks = new Racks(hosts);
  const { maintenance, deadHost, fullDisk } = storyOf(racks, asOfMs, thisMorningMs(asOfMs));
  const namesOf = ({ firstHost, hostCount }: Happening) =>
    Array.from({ length: hostCount }, (_, i) => racks.hostName(firstHost + i));
  return [
    {
      atMs: maintenance.fromMs - HOUR_MS,
      act: ({ operations }) => {
        const fromMs = Math.round(maintenance.fromMs - 10 * MINUTE_MS);
        const what = { kind: "maintenance", fromMs, forMs: 2 * HOUR_MS, why: "new firmware for the switch" };
        operations.silence({ ...what, hosts: namesOf(maintenance) }, "eva");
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
        const why = "power supply is broken, a new one comes on Thursday";
        operations.silence({ hosts: namesOf(deadHost), forMs: 48 * HOUR_MS, why }, "eva");
      },
    },
  ];
}
