/** What requests about people have in common. */
import { Rejection } from "../../core/base/rejection.js";
import type { Caller, Role } from "../../core/model/people/people.js";
import { higher } from "./roles.js";

/** A stolen token must not create others that outlast it. @throws Rejection */
export function requireInPerson({ via }: Caller): void {
  if (via === "token") throw new Rejection("forbidden", "a token cannot do this; sign in yourself");
}

/**
 * @param configured the role that the configuration gives to this name, and can take away
 * @param role wanted for a new link or token
 * @returns the role that it keeps whatever the configuration says
 * @throws Rejection for callers who cannot read the control token
 */
export function grantOf(name: string, configured: Role, role: Role, { grant }: Caller): Role {
  if (higher(configured, role) === configured) return "anonymous";
  if (grant === "admin") return role;
  const reason = `"access" in the configuration gives ${name} the role ${configured} on this machine`;
  throw new Rejection("forbidden", `this needs the role ${role}, but ${reason}`);
}
