/**
 * Tests that a user-initiated change takes effect at most once, no matter when the collector is killed or how often the
 * request is repeated.
 */
import { describe, expect, test } from "vitest";
import type { AlertEventKind } from "../../../core/model/alerts/alert.js";
import { createDiskError } from "../../support/memory-log-files.js";
import { Harness } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const REQUEST = "request-1";
const silenced = { hosts: ["node1"], forMs: 3_600_000, why: "BIOS update" };

const getOperations = ({ alerting }: Harness) => alerting.reporting.operations;
const getIncident = ({ alerting }: Harness) => {
  const [{ id, version } = { id: "", version: 0 }] = alerting.reporting.incidents();
  return { incident: id, version };
};

interface Change {
  /** Sets up the state that the change needs, and returns the ID of the object to change. */
  readonly prepare?: (harness: Harness) => string;
  readonly request: (harness: Harness, id: string) => unknown;
  readonly event: AlertEventKind;
  /** Whether the change has taken effect. */
  readonly isDone: (harness: Harness) => boolean;
}

const countSilences = ({ alerting }: Harness) => alerting.reporting.silences().length;
const countNotes = (harness: Harness) => getOperations(harness).notes.open().length;
const isAcknowledged = ({ alerting }: Harness) => alerting.reporting.incidents()[0]?.acknowledgement !== undefined;

const CHANGES: Readonly<Record<string, Change>> = {
  silence: {
    request: (harness) => getOperations(harness).silence(silenced, "eva", REQUEST),
    event: "silenced",
    isDone: (harness) => countSilences(harness) === 1,
  },
  "silence/end": {
    prepare: (harness) => getOperations(harness).silence(silenced, "eva").silence.id,
    request: (harness, id) => getOperations(harness).cancelSilence({ id }, "eva", REQUEST),
    event: "silence-ended",
    isDone: (harness) => countSilences(harness) === 0,
  },
  acknowledge: {
    request: (harness) =>
      getOperations(harness).acknowledge({ ...getIncident(harness), note: "fan ordered" }, "eva", REQUEST),
    event: "acknowledged",
    isDone: isAcknowledged,
  },
  "acknowledge/end": {
    prepare: (harness) => getOperations(harness).acknowledge(getIncident(harness), "eva").incident.id,
    request: (harness, incident) => getOperations(harness).withdrawAcknowledgement({ incident }, "eva", REQUEST),
    event: "acknowledged",
    isDone: (harness) => !isAcknowledged(harness),
  },
  note: {
    request: (harness) => getOperations(harness).notes.add({ host: "node1", text: "fan ordered" }, "eva", REQUEST),
    event: "noted",
    isDone: (harness) => countNotes(harness) === 1,
  },
  "note/end": {
    prepare: (harness) => getOperations(harness).notes.add({ host: "node1", text: "fan ordered" }, "eva").note.id,
    request: (harness, id) => getOperations(harness).notes.end({ id }, "eva", REQUEST),
    event: "note-ended",
    isDone: (harness) => countNotes(harness) === 0,
  },
};

async function setUp({ prepare }: Change): Promise<readonly [Harness, string]> {
  const harness = await Harness.started({ triggers: [HOT], notifications: {} });
  await harness.frame(0, { node1: 90, node2: 90 });
  return [harness, prepare?.(harness) ?? ""];
}

/**
 * Counts how many times the change has been applied since it was prepared, according to both the state and the history.
 */
const countOccurrences = (harness: Harness, { isDone, event, prepare }: Change) => [
  Number(isDone(harness)),
  harness.allEvents.filter(({ kind }) => kind === event).length -
    Number(prepare !== undefined && event === "acknowledged"),
];

describe.each(Object.entries(CHANGES))("%s", (_name, change) => {
  test("is idempotent when retried, even after a restart", async () => {
    const [harness, id] = await setUp(change);
    const response = change.request(harness, id);
    expect(change.request(harness, id)).toEqual(response);
    expect(countOccurrences(harness, change)).toEqual([1, 1]);
    const next = await harness.crashAndRestart();
    await next.frame(0, { node1: 90, node2: 90 });
    expect(change.request(next, id)).toEqual(response);
    expect(countOccurrences(next, change)).toEqual([1, 1]);
  });

  test("takes effect at most once if it is repeated, no matter when the collector is killed", async () => {
    const outcomes = new Set<string>();
    for (let step = 1, isOver = false; !isOver; step++) {
      const [harness, id] = await setUp(change);
      let operations = 0;
      harness.files.before = () => {
        if (++operations >= step) throw createDiskError("EIO");
      };
      try {
        change.request(harness, id);
        isOver = true;
      } catch {
        // The collector was killed before it responded.
      }
      const next = await harness.crashAndRestart();
      await next.frame(0, { node1: 90, node2: 90 });
      const times = countOccurrences(next, change).join();
      expect(["0,0", "1,1"]).toContain(times);
      outcomes.add(times);
      change.request(next, id);
      expect(countOccurrences(next, change)).toEqual([1, 1]);
    }
    expect([...outcomes].sort()).toEqual(["0,0", "1,1"]);
  });
});

test("retrying a request does not reapply a change that has since been cancelled", async () => {
  const [harness] = await setUp({ ...CHANGES["silence"] } as Change);
  const operations = getOperations(harness);
  const { silence } = operations.silence(silenced, "eva", REQUEST);
  operations.cancelSilence({ id: silence.id }, "ben");
  expect(() => operations.silence(silenced, "eva", REQUEST)).toThrow("this silence was created but has since ended");
  const note = operations.notes.add({ host: "node1", text: "fan ordered" }, "eva", REQUEST).note;
  operations.notes.end({ id: note.id }, "ben");
  const addAgain = () => operations.notes.add({ host: "node1", text: "fan ordered" }, "eva", REQUEST);
  expect(addAgain).toThrow("this note was added but has since been removed");
  const { incident } = operations.acknowledge(getIncident(harness), "eva", REQUEST);
  operations.withdrawAcknowledgement({ incident: incident.id }, "ben");
  operations.acknowledge(getIncident(harness), "eva", REQUEST);
  expect([countSilences(harness), countNotes(harness), isAcknowledged(harness)]).toEqual([0, 0, false]);
});
