/** People who use the control port, for tests. */
import { type Caller, type JobScope, permissionsOf, type Role } from "../../core/model/people/people.js";

export function caller(name: string, role: Role = "admin", jobs: JobScope = "all"): Caller {
  return { name, role, via: name === "" ? "anonymous" : "session", permissions: permissionsOf(role), jobs };
}
