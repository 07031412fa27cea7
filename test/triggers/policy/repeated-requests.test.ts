/** A change by a person takes effect once or not at all, wherever the collector is killed and however often it is requested. */
import { describe, expect, test } from "vitest";
import type { AlertEventKind } from "../../../core/model/alerts/alert.js";
import { diskError } from "../../support/memory-log-files.js";
import { Harness } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const REQUEST = "request-1";
const silenced = { hosts: ["node1"], forMs: 3_600_000, why: "BIOS update" };

const operationsOf = ({ alerting }: Harness) => alerting.reporting.operations;
const incidentOf = ({ alerting }: Harness) => {
  const [{ id, version } = { id: "", version: 0 }] = alerting.reporting.incidents();
  return { incident: id, version };
};

interface Change {
  /** @returns id of the subject of the change */
  readonly prepare?: (world: Harness) => string;
  readonly ask: (world: Harness, id: string) => unknown;
  readonly event: AlertEventKind;
  /** Whether the change has taken effect. */
  readonly isDone: (world: Harness) => boolean;
}

const silencesOf = ({ alerting }: Harness) => alerting.reporting.silences().length;
const notesOf = (world: Harness) => operationsOf(world).notes.open().length;
const isAcknowledged = ({ alerting }: Harness) => alerting.reporting.incidents()[0]?.acknowledgement !== undefined;

const CHANGES: Readonly<Record<string, Change>> = {
  silence: {
    ask: (world) => operationsOf(world).silence(silenced, "eva", REQUEST),
    event: "silenced",
    isDone: (world) => silencesOf(world) === 1,
  },
  "silence/end": {
    prepare: (world) => operationsOf(world).silence(silenced, "eva").silence.id,
    ask: (world, id) => operationsOf(world).endSilence({ id }, "eva", REQUEST),
    event: "silence-ended",
    isDone: (world) => silencesOf(world) === 0,
  },
  acknowledge: {
    ask: (world) => operationsOf(world).acknowledge({ ...incidentOf(world), note: "fan ordered" }, "eva", REQUEST),
    event: "acknowledged",
    isDone: isAcknowledged,
  },
  "acknowledge/end": {
    prepare: (world) => operationsOf(world).acknowledge(incidentOf(world), "eva").incident.id,
    ask: (world, incident) => operationsOf(world).endAcknowledgement({ incident }, "eva", REQUEST),
    event: "acknowledged",
    isDone: (world) => !isAcknowledged(world),
  },
  note: {
    ask: (world) => operationsOf(world).notes.add({ host: "node1", text: "fan ordered" }, "eva", REQUEST),
    event: "noted",
    isDone: (world) => notesOf(world) === 1,
  },
  "note/end": {
    prepare: (world) => operationsOf(world).notes.add({ host: "node1", text: "fan ordered" }, "eva").note.id,
    ask: (world, id) => operationsOf(world).notes.end({ id }, "eva", REQUEST),
    event: "note-ended",
    isDone: (world) => notesOf(world) === 0,
  },
};

async function worldOf({ prepare }: Change): Promise<readonly [Harness, string]> {
  const world = await Harness.started({ triggers: [HOT], notifications: {} });
  await world.frame(0, { node1: 90, node2: 90 });
  return [world, prepare?.(world) ?? ""];
}

/** How often it has happened since it was prepared, according to the state and to the history. */
const timesOf = (world: Harness, { isDone, event, prepare }: Change) => [
  Number(isDone(world)),
  world.allEvents.filter(({ kind }) => kind === event).length -
    Number(prepare !== undefined && event === "acknowledged"),
];

describe.each(Object.entries(CHANGES))("%s", (_name, change) => {
  test("requested again, by a retry or after a restart, has no further effect", async () => {
    const [world, id] = await worldOf(change);
    const answer = change.ask(world, id);
    expect(change.ask(world, id)).toEqual(answer);
    expect(timesOf(world, change)).toEqual([1, 1]);
    const next = await world.killed();
    await next.frame(0, { node1: 90, node2: 90 });
    expect(change.ask(next, id)).toEqual(answer);
    expect(timesOf(next, change)).toEqual([1, 1]);
  });

  test("takes effect or not, and only once if it is repeated, wherever the collector is killed", async () => {
    const outcomes = new Set<string>();
    for (let step = 1, isOver = false; !isOver; step++) {
      const [world, id] = await worldOf(change);
      let operations = 0;
      world.files.before = () => {
        if (++operations >= step) throw diskError("EIO");
      };
      try {
        change.ask(world, id);
        isOver = true;
      } catch {
        // The collector was killed before the answer.
      }
      const next = await world.killed();
      await next.frame(0, { node1: 90, node2: 90 });
      const times = timesOf(next, change).join();
      expect(["0,0", "1,1"]).toContain(times);
      outcomes.add(times);
      change.ask(next, id);
      expect(timesOf(next, change)).toEqual([1, 1]);
    }
    expect([...outcomes].sort()).toEqual(["0,0", "1,1"]);
  });
});

test("a repeated request does not restore what has been ended since", async () => {
  const [world] = await worldOf({ ...CHANGES["silence"] } as Change);
  const operations = operationsOf(world);
  const { silence } = operations.silence(silenced, "eva", REQUEST);
  operations.endSilence({ id: silence.id }, "ben");
  expect(() => operations.silence(silenced, "eva", REQUEST)).toThrow("this silence was made, and has ended since");
  const note = operations.notes.add({ host: "node1", text: "fan ordered" }, "eva", REQUEST).note;
  operations.notes.end({ id: note.id }, "ben");
  const addAgain = () => operations.notes.add({ host: "node1", text: "fan ordered" }, "eva", REQUEST);
  expect(addAgain).toThrow("this note was added, and has been removed since");
  const { incident } = operations.acknowledge(incidentOf(world), "eva", REQUEST);
  operations.endAcknowledgement({ incident: incident.id }, "ben");
  operations.acknowledge(incidentOf(world), "eva", REQUEST);
  expect([silencesOf(world), notesOf(world), isAcknowledged(world)]).toEqual([0, 0, false]);
});
