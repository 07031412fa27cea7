/** Roles and permissions. The collector enforces them; pages only hide what it would refuse. */

/** Each role includes the permissions of the previous ones. */
export const ROLES = ["anonymous", "user", "operator", "admin"] as const;
export type Role = (typeof ROLES)[number];

/** All permissions, with the lowest role that has them. */
const LOWEST_ROLE = Object.freeze({
  /** Hosts, metrics, alerts, queries, pictures. */
  read: "anonymous",
  /** The user's own sessions and tokens. */
  tokens: "user",
  note: "operator",
  acknowledge: "operator",
  /** Includes maintenance, and ending both. */
  silence: "operator",
  /** Running and undoing commands with `by-hand: operators`. */
  run: "operator",
  /** Arguments and output of commands. */
  output: "operator",
  /** Running commands with `by-hand: admins`, and resuming stopped ones. */
  commands: "admin",
  /** Sessions and tokens of all users, and the audit log. */
  people: "admin",
  forget: "admin",
  "erase-user": "admin",
} satisfies Record<string, Role>);

export type Permission = keyof typeof LOWEST_ROLE;
export const PERMISSIONS = Object.freeze(Object.keys(LOWEST_ROLE) as Permission[]);

/** Whose jobs a user sees with names: nobody's, their own, those of their accounts, or all. */
export const JOB_SCOPES = ["none", "own", "account", "all"] as const;
export type JobScope = (typeof JOB_SCOPES)[number];

/** The authenticated client of the collector. */
export interface Caller {
  /** Empty: not signed in. */
  readonly name: string;
  readonly role: Role;
  /** How the name was proven. A shell that can read the control token states it without proof. */
  readonly via: "anonymous" | "session" | "proxy" | "token" | "shell";
  readonly permissions: readonly Permission[];
  readonly jobs: JobScope;
  /** Address of the browser; absent for callers without one. */
  readonly from?: string;
  /** Address of the pages in the browser: "https://grate.example.org". */
  readonly origin?: string;
  /** Id of the session or token. */
  readonly credential?: string;
  /** Role assigned by somebody who could read the control token; overrides the configuration. */
  readonly grant?: Role;
}

export function permissionsOf(role: Role): Permission[] {
  return PERMISSIONS.filter((permission) => ROLES.indexOf(role) >= ROLES.indexOf(LOWEST_ROLE[permission]));
}

export function lowestRoleWith(permission: Permission): Role {
  return LOWEST_ROLE[permission];
}
