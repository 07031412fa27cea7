import { expect, test } from "vitest";
import { reservePorts } from "../../../app/demo/demo-ports.js";

test("two demos that start at the same moment get different ports", async () => {
  const reservations = await Promise.all([1, 2].map(() => reservePorts(undefined, () => {})));
  const all = reservations.flatMap(({ ports }) => Object.values(ports).map(({ port }) => port));
  expect(new Set(all).size).toBe(8);
  for (const { release } of reservations) await release("pages", "dump", "query", "control");
});
