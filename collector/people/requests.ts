/** Checks shared by the credential management requests. */
import { Rejection } from "../../core/base/rejection.js";
import type { Caller, Role } from "../../core/model/people/people.js";
import { maxRole } from "./roles.js";

/**
 * Rejects token-authenticated callers, so that a stolen token cannot be used to create longer-lived credentials.
 * @throws Rejection
 */
export function requireNonTokenCaller({ via }: Caller): void {
  if (via === "token") throw new Rejection("forbidden", "this action is not allowed with a token; sign in as a user");
}

/**
 * Determines the role that a new link or token retains regardless of the configuration.
 * @param configured the role currently assigned to this name by the configuration, which may later withdraw it
 * @param role the role requested for the link or token
 * @throws Rejection if the requested role exceeds the configured role and the caller cannot read the control token
 */
export function determineGrant(name: string, configured: Role, role: Role, { grant }: Caller): Role {
  if (maxRole(configured, role) === configured) return "anonymous";
  if (grant === "admin") return role;
  const reason = `"access" in the configuration gives ${name} the role ${configured} on this machine`;
  throw new Rejection("forbidden", `this action requires the role ${role}, but ${reason}`);
}
