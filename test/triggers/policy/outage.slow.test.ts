/**
 * Simulates outages that are sudden, slow, partial, scattered and overlapping, and compares every message with what
 * was true when it was sent. SEEDS sets the number of runs for each cluster.
 */
import { expect, test } from "vitest";
import { SeededRandom } from "../../support/seeded-random.js";
import { START_MS } from "../support/harness.js";
import { FailingCluster, FRAME_S, formatHost, type Loss, lose, range } from "../support/outages.js";

const SEEDS = Number(process.env["SEEDS"] ?? 1);
const END_S = 75 * 60;
/** A host may be counted after two missed heartbeats. It must be counted after four, plus the lag of two frames. */
const DOWN = { earliestS: 40 - FRAME_S, latestS: 80 + 2 * FRAME_S };

function generateLosses(random: SeededRandom, size: number, rackSize: number): Loss[] {
  const width = rackSize || 40;
  const pickRack = () =>
    range(1, width).map(
      (
        (first) => (host: number) =>
          first + host
      )(width * random.below(Math.floor(size / width))),
    );
  const pickHosts = (count: number) => range(1, count).map(() => 1 + random.below(size));
  const kinds: (() => [hosts: number[], overS: number])[] = [
    () => [pickRack(), 0],
    () => [pickRack(), 120],
    () => [pickRack(), 900],
    () => [pickRack().slice(0, width / 2), random.below(60)],
    () => [[...pickRack(), ...pickRack(), ...pickRack()], random.below(180)],
    () => [pickHosts(getOutageSize(size) + 3), random.below(300)],
    () => [pickHosts(2), 600],
  ];
  const losses = range(0, random.below(4)).flatMap(() => {
    const [hosts, overS] = (kinds[random.below(kinds.length)] as (typeof kinds)[number])();
    const fromS = 60 + random.below(1_500);
    const survivors = random.below(3);
    const repairedS = fromS + overS + 900 + random.below(600);
    return lose(hosts, fromS, overS).map((loss, i) =>
      i < survivors ? loss : { ...loss, untilS: repairedS + random.below(120) },
    );
  });
  return [...new Map(losses.map((loss) => [loss.host, loss])).values()].sort((a, b) => a.fromS - b.fromS);
}

const getOutageSize = (size: number) => Math.max(10, Math.ceil(size / 200));

/** Returns the time by which each host must be critical, because enough others were lost within five minutes. */
function findDeadlines(losses: readonly Loss[], size: number): Map<Loss, number> {
  const deadlines = new Map<Loss, number>();
  for (const [i, first] of losses.entries()) {
    const group = losses.slice(i, i + getOutageSize(size));
    const lastS = group[getOutageSize(size) - 1]?.fromS ?? Number.POSITIVE_INFINITY;
    if (lastS - first.fromS > 300) continue;
    for (const loss of group) if (!deadlines.has(loss)) deadlines.set(loss, lastS + 180);
  }
  return deadlines;
}

const CLUSTERS = [
  [48, 16],
  [323, 40],
  [1_000, 0],
  [1_000, 40],
  [5_000, 40],
] as const;

test.each(CLUSTERS.flatMap(([size, rackSize]) => range(1, SEEDS).map((seed) => [size, rackSize, seed] as const)))(
  "messages are true and on time for %i hosts in racks of %i, seed %i",
  async (size, rackSize, seed) => {
    const losses = generateLosses(new SeededRandom(seed * 7_919 + size + rackSize), size, rackSize);
    const cluster = await FailingCluster.start(size, rackSize, losses);
    await cluster.runUntil(END_S);
    const { h, emails } = cluster;
    const problems: string[] = [];
    const getRack = (host: number) => String(Math.ceil(host / rackSize));

    for (const { atS, subject } of emails) {
      const [, racks, state, all, total, elsewhere = 0] =
        /^(?!RESOLVED)[A-Z ]+ critical: (?:(?:racks? ([\d, and]+) \(khab\)|cluster khab) (partly silent|silent), )?(\d+) of (\d+) hosts(?:, (\d+) of them elsewhere)?/.exec(
          subject,
        ) ?? [];
      if (all === undefined) continue;
      const count = Number(all) - Number(elsewhere);
      const names = racks?.split(/, | and /);
      const isInside = (host: number) => names?.includes(getRack(host)) ?? true;
      const countSilent = (forS: number, slackS: number) =>
        losses.filter(({ host, fromS, untilS }) => isInside(host) && fromS + forS <= atS && atS < untilS + slackS)
          .length;
      const inside = range(1, size).filter(isInside).length;
      const [least, most] = [countSilent(DOWN.latestS, 0), countSilent(DOWN.earliestS, 2 * FRAME_S)];
      // What remains of an outage no longer draws in the other silent hosts.
      const isRemainder = subject.startsWith("STILL");
      if ((count < least && !isRemainder) || count > most) problems.push(`${subject}: ${least} to ${most} were silent`);
      if (Number(total) !== (names?.length === 1 ? inside : size)) problems.push(`${subject}: wrong total`);
      if (state === "silent" && most < inside) problems.push(`${subject}: some hosts were reporting`);
      if (state === "partly silent" && least === inside) problems.push(`${subject}: no host was reporting`);
    }

    const reports = h.ops.attempts.flatMap(({ createdMs, reports }) =>
      reports.map((report) => ({ ...report, atS: (createdMs - START_MS) / 1_000 })),
    );
    const fired = h.allEvents.filter(({ kind, trigger }) => kind === "fired" && trigger === "place-silent");
    const deadlines = findDeadlines(losses, size);
    for (const [{ host, untilS }, deadlineS] of deadlines) {
      const name = formatHost(host);
      const event = fired.find(({ labels }) => labels["host"] === name);
      if (event === undefined || event.timeMs > START_MS + deadlineS * 1_000)
        problems.push(`${name} was not critical by ${deadlineS}`);
      const isNotified = reports.some(({ incident, atS }) => incident === event?.incident && atS <= deadlineS);
      if (!isNotified) problems.push(`nobody knew of the incident of ${name} by ${deadlineS}`);
      const isDead = untilS > END_S;
      if (isDead && !h.alerting.store.states.incidents.get(event?.incident ?? "")?.firing.size)
        problems.push(`${name} was forgotten`);
    }
    // The outages begin within half an hour, so those that overlap are one incident.
    const spans = [...new Set(fired.map(({ incident }) => incident))].map((id) =>
      h.alerting.store.states.incidents.get(id),
    );
    for (const [i, incident] of spans.slice(1).entries()) {
      const { clearedMs = 0, joinedMs = 0 } = spans[i] ?? {};
      const openedMs = incident?.openedMs ?? 0;
      if ((clearedMs === 0 || clearedMs > openedMs) && openedMs - joinedMs < 30 * 60_000)
        problems.push("two incidents");
    }
    if (process.env["LIST"] !== undefined) process.stdout.write(`${size} ${seed}\n${cluster.subjects.join("\n")}\n`);
    expect(problems, cluster.subjects.join("\n")).toEqual([]);
  },
);
