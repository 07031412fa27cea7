/**
 * Roles and permissions. The collector enforces permissions; the web pages only hide actions that the collector would
 * reject.
 */

/** The roles, from least to most privileged. Each role includes the permissions of the roles before it. */
export const ROLES = ["anonymous", "user", "operator", "admin"] as const;
export type Role = (typeof ROLES)[number];

/** All permissions, each mapped to the lowest role that has it. */
const MINIMUM_ROLE_BY_PERMISSION = Object.freeze({
  /** Reading hosts, metrics, alerts and images, and running queries. */
  read: "anonymous",
  /** Managing the user's own sessions and tokens. */
  tokens: "user",
  note: "operator",
  acknowledge: "operator",
  /** Creating and cancelling silences and maintenance. */
  silence: "operator",
  /** Running and undoing commands with `by-hand: operators`. */
  run: "operator",
  /** Viewing the arguments and output of commands, the recipients of notifications, and error messages. */
  output: "operator",
  /** Running commands with `by-hand: admins`, and resuming stopped ones. */
  commands: "admin",
  /** Managing all users' sessions and tokens, and reading the audit log. */
  people: "admin",
  /** Sending test notifications, whose steps include the output of programs. */
  "notify-test": "admin",
  forget: "admin",
  "erase-user": "admin",
} satisfies Record<string, Role>);

export type Permission = keyof typeof MINIMUM_ROLE_BY_PERMISSION;
export const PERMISSIONS = Object.freeze(Object.keys(MINIMUM_ROLE_BY_PERMISSION) as Permission[]);

/** Whose jobs a user can see unredacted: nobody's, their own, those of their accounts, or everyone's. */
export const JOB_SCOPES = ["none", "own", "account", "all"] as const;
export type JobScope = (typeof JOB_SCOPES)[number];

/** An authenticated client of the collector. */
export interface Caller {
  /** The user name; empty if not signed in. */
  readonly name: string;
  readonly role: Role;
  /**
   * How the user was authenticated. For "shell", the user name is not verified: a caller that can read the control
   * token is trusted to supply it.
   */
  readonly via: "anonymous" | "session" | "proxy" | "token" | "shell";
  readonly permissions: readonly Permission[];
  readonly jobs: JobScope;
  /** The browser's address; absent if the caller is not a browser. */
  readonly from?: string;
  /** The web origin that the browser is using, such as "https://grate.example.org". */
  readonly origin?: string;
  /** ID of the session or token. */
  readonly credential?: string;
  /** Role granted by someone with access to the control token. It overrides the configuration. */
  readonly grant?: Role;
}

/** Lists the permissions of a role, including those of all lower roles. */
export function getRolePermissions(role: Role): Permission[] {
  return PERMISSIONS.filter(
    (permission) => ROLES.indexOf(role) >= ROLES.indexOf(MINIMUM_ROLE_BY_PERMISSION[permission]),
  );
}

/** Returns the lowest role that has the permission. */
export function getRequiredRole(permission: Permission): Role {
  return MINIMUM_ROLE_BY_PERMISSION[permission];
}

/** The roles that have capacity of their own. Admins and Grate's own processes count as operators. */
export type SenderRole = "anonymous" | "user" | "operator";

/** Returns the role whose reserved capacity a person uses. */
export function toSenderRole(role: Role): SenderRole {
  return role === "admin" ? "operator" : role;
}

/** Whether the caller may see what core/public withholds, such as addresses and the output of programs. */
export function canSeePrivateData({ permissions }: Pick<Caller, "permissions">): boolean {
  return permissions.includes("output");
}
