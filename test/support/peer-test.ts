/**
 * Support for tests that require real programs. If a program is missing, the test is skipped and the reason is added to
 * its title.
 */
import { describe } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { findRigProblem } from "./rig/namespaces.js";

/**
 * Like `describe`, but for suites that require real programs and namespaces. If the suite is skipped, the reason is
 * added to its title.
 */
export function describeWithPeers(name: string, programs: readonly string[], body: () => void): void {
  const missing = programs.find((program) => findProgram(program) === undefined);
  const skipReason = missing === undefined ? findRigProblem() : `${missing} is not installed`;
  if (skipReason === undefined) describe(name, body);
  else describe.skip(`${name} (${skipReason})`, body);
}
