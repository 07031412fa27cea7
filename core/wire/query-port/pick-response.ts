/**
 * The response to `pick`. grate-sensor reads it without a JSON parser, so the order of the fields is part of the
 * format.
 */
import { z } from "zod";
import { type DeepReadonly, JsonResponse, text } from "./json-response.js";

/** A value that is passed as an argument to ssh or mpirun, so it must not look like an option or contain spaces. */
const word = z.string().regex(/^[A-Za-z0-9:][\w.:-]*$/);

const pickedHost = z.object({
  name: word,
  address: word.describe("the host's IP address in the collector's resolver, or its name if it has none"),
  slots: z.number().describe("number of cores requested; defaults to all free cores"),
  cluster: text,
  load: z.number(),
  cores: z.number(),
  freeMemoryMb: z.number().optional(),
  freeGpus: z.number().optional(),
});
export type PickedHost = DeepReadonly<z.output<typeof pickedHost>>;

export const pickResponse = new JsonResponse("pick", {
  hosts: z.array(pickedHost).describe("suitable hosts, best first; may contain fewer hosts than requested"),
  summary: text.describe("one-line ASCII summary of how many hosts were considered and why some were excluded"),
  excluded: z.record(z.string(), z.number()).describe("the number of unsuitable hosts, by reason"),
});
export type PickResponse = DeepReadonly<z.output<typeof pickResponse.schema>>;
