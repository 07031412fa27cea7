/** The answer to `pick`. grate-sensor reads it without a JSON parser, so the order of the fields is part of the format. */
import { z } from "zod";
import { type Frozen, JsonAnswer, text } from "./json-response.js";

/** It becomes an argument of ssh or mpirun, so it can neither be an option nor contain blanks. */
const word = z.string().regex(/^[A-Za-z0-9:][\w.:-]*$/);

const pickedHost = z.object({
  name: word,
  address: word.describe("its IP address; the name again if that is unknown"),
  slots: z.number().describe("the requested cores, or else all free ones"),
  cluster: text,
  load: z.number(),
  cores: z.number(),
  freeMemoryMb: z.number().optional(),
  freeGpus: z.number().optional(),
});
export type PickedHost = Frozen<z.output<typeof pickedHost>>;

export const pickAnswer = new JsonAnswer("pick", {
  hosts: z.array(pickedHost).describe("best first; fewer than requested if there are not enough"),
  summary: text.describe("how many hosts were considered and what ruled them out, as one line of ASCII"),
  excluded: z.record(z.string(), z.number()).describe("the number of unsuitable hosts, by reason"),
});
export type PickAnswer = Frozen<z.output<typeof pickAnswer.schema>>;
