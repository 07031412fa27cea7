/** Access control and sign-in settings: the keys `access`, `proxy`, `munge` and `pam`. */
import { z } from "zod";
import { secret } from "../../core/config/fields.js";
import { httpUrl } from "../../core/config/http.js";
import { signInShape } from "./sign-in/config.js";

/**
 * Maximum number of entries in an access list. This is more than anyone would list manually; larger sites use groups.
 */
const ENTRIES_MAX = 1_000;

const EVERYONE = "*";

const createUserListSchema = () =>
  z
    .array(
      z
        .string('expected a name, a group such as "%hpc-admin", or "*"')
        .regex(
          /^(?:%?[^\p{C}\p{Z}%*,;][^\p{C},;]{0,99}|\*)$/u,
          'expected a name, a group such as "%hpc-admin", or "*"',
        ),
    )
    .max(ENTRIES_MAX);

const accessSchema = z
  .strictObject({
    admins: createUserListSchema()
      .default([])
      .describe('Who has full access: user names, or groups prefixed with %, such as [root, "%hpc-admin"]'),
    operators: createUserListSchema()
      .default([])
      .describe("Who may acknowledge, silence, write notes and run commands"),
    users: createUserListSchema()
      .default([EVERYONE])
      .describe('Who may sign in besides admins and operators; "*" means everybody with an account'),
    anonymous: z
      .enum(["read", "none"])
      .default("read")
      .describe("Access level for users who are not signed in, and for plain TCP clients of the dump and query ports"),
    jobs: z
      .enum(["own", "account", "all"])
      .optional()
      .describe("Which jobs a user can see in full, including job and user names; defaults to the scheduler's setting"),
  })
  .prefault({})
  .describe("Access control for the web pages and all ports; by default, everybody has read access");

const createHeaderSchema = () => z.string().regex(/^[A-Za-z0-9-]{1,100}$/, "expected an HTTP header name");

const proxySchema = z
  .strictObject({
    secret: secret().describe(
      "The secret that the proxy sends in X-Grate-Proxy; the other proxy headers are ignored in requests that lack this secret",
    ),
    user: createHeaderSchema().default("X-Remote-User").describe("Header with the user's name"),
    // There is deliberately no default header name. Proxies forward any header that they do not set themselves, so a
    // browser could forge it.
    groups: createHeaderSchema()
      .optional()
      .describe(
        "Header with the user's comma-separated groups, if the proxy sets one; defaults to the account's groups",
      ),
    "sign-out": httpUrl("https://sso.example.org/logout").optional().describe("URL of the sign-out page"),
  })
  .optional()
  .describe("Sign-in through a proxy in front of the web pages");

/** The access control keys, which are spread into the top-level schema. */
export const peopleShape = { access: accessSchema, proxy: proxySchema, ...signInShape };

export type PeopleConfig = z.output<z.ZodObject<typeof peopleShape>>;
export type AccessConfig = PeopleConfig["access"];

/** Whether the list includes the user, either by name or through a group. */
export function includesUser(list: readonly string[], name: string, groups: readonly string[]): boolean {
  return list.some((entry) =>
    entry.startsWith("%") ? groups.includes(entry.slice(1)) : entry === EVERYONE || entry === name,
  );
}
