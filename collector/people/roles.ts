/** Assigns roles and rights according to the configuration. */
import { type Caller, getRolePermissions, type JobScope, ROLES, type Role } from "../../core/model/people/people.js";
import { type AccessConfig, includesUser } from "./config.js";

/** Returns the highest role whose list includes the user. Users without a role get "anonymous" and cannot sign in. */
export function resolveRole({ admins, operators, users }: AccessConfig, name: string, groups: readonly string[]): Role {
  if (includesUser(admins, name, groups)) return "admin";
  if (includesUser(operators, name, groups)) return "operator";
  return includesUser(users, name, groups) ? "user" : "anonymous";
}

/** Returns the more privileged of two roles. */
export function maxRole(a: Role, b: Role): Role {
  return ROLES.indexOf(a) > ROLES.indexOf(b) ? a : b;
}

/** Returns the less privileged of two roles. */
export function minRole(a: Role, b: Role): Role {
  return maxRole(a, b) === a ? b : a;
}

/**
 * Returns the permissions and job visibility that a role grants.
 * @param schedulerJobs the job visibility that the scheduler grants its users
 */
export function getRights(
  role: Role,
  schedulerJobs: JobScope,
  { anonymous, jobs: configured }: AccessConfig,
): Pick<Caller, "role" | "permissions" | "jobs"> {
  const jobs = configured ?? schedulerJobs;
  if (role === "anonymous") {
    const permissions = anonymous === "read" ? getRolePermissions(role) : [];
    return { role, permissions, jobs: jobs === "all" ? "all" : "none" };
  }
  return { role, permissions: getRolePermissions(role), jobs: role === "user" ? jobs : "all" };
}
