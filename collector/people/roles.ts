/** Which role the configuration gives to whom. */
import { type Caller, type JobScope, permissionsOf, ROLES, type Role } from "../../core/model/people/people.js";
import { type AccessConfig, includesPerson } from "./config.js";

/** @returns "anonymous" for people without a role, who cannot sign in */
export function roleOf({ admins, operators, users }: AccessConfig, name: string, groups: readonly string[]): Role {
  if (includesPerson(admins, name, groups)) return "admin";
  if (includesPerson(operators, name, groups)) return "operator";
  return includesPerson(users, name, groups) ? "user" : "anonymous";
}

export function higher(a: Role, b: Role): Role {
  return ROLES.indexOf(a) > ROLES.indexOf(b) ? a : b;
}

export function lower(a: Role, b: Role): Role {
  return higher(a, b) === a ? b : a;
}

/** What follows from a role. @param schedulerJobs whose jobs the scheduler shows to users */
export function rightsOf(
  role: Role,
  schedulerJobs: JobScope,
  { anonymous, jobs: configured }: AccessConfig,
): Pick<Caller, "role" | "permissions" | "jobs"> {
  const jobs = configured ?? schedulerJobs;
  if (role === "anonymous") {
    const permissions = anonymous === "read" ? permissionsOf(role) : [];
    return { role, permissions, jobs: jobs === "all" ? "all" : "none" };
  }
  return { role, permissions: permissionsOf(role), jobs: role === "user" ? jobs : "all" };
}
