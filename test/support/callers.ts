import { type Caller, getRolePermissions, type JobScope, type Role } from "../../core/model/people/people.js";

/** Creates a control port caller. An empty name makes the caller anonymous. */
export function createCaller(name: string, role: Role = "admin", jobs: JobScope = "all"): Caller {
  return { name, role, via: name === "" ? "anonymous" : "session", permissions: getRolePermissions(role), jobs };
}
