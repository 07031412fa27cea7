/** The commands of the configuration that the reader may run. */
import type { HandCommands } from "../../../core/control-port/run-response.js";
import { answerOf } from "./api.js";
import { may, me } from "./me.js";
import { type Answered, useAnswer } from "./use-response.js";

export function useCommands(): Answered<HandCommands> {
  return useAnswer(may("run") ? `commands ${me.value?.name}` : undefined, answerOf<HandCommands>("/commands"));
}
