/** Who may do what, and how people sign in: the keys `access`, `proxy`, `munge` and `pam`. */
import { z } from "zod";
import { secret } from "../../core/config/fields.js";
import { httpUrl } from "../../core/config/http.js";
import { signInShape } from "./sign-in/config.js";

/** More than anybody writes by hand; larger sites use groups. */
const ENTRIES_MAX = 1_000;

const EVERYBODY = "*";

const people = () =>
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
    admins: people()
      .default([])
      .describe('Who may do everything: user names, or groups with %, such as [root, "%hpc-admin"]'),
    operators: people().default([]).describe("Who may acknowledge, silence, write notes and run commands"),
    users: people().default([EVERYBODY]).describe('Who else may sign in; "*": everybody with an account'),
    anonymous: z.enum(["read", "none"]).default("read").describe("What people who have not signed in may do"),
    jobs: z
      .enum(["own", "account", "all"])
      .optional()
      .describe("Whose jobs users see with names; by default as configured in the scheduler"),
  })
  .prefault({})
  .describe("Who may do what in the pages; everybody may read by default");

const header = () => z.string().regex(/^[A-Za-z0-9-]{1,100}$/, "expected the name of an HTTP header");

const proxySchema = z
  .strictObject({
    secret: secret().describe("What the proxy sends as X-Grate-Proxy; without it, the other headers are ignored"),
    user: header().default("X-Remote-User").describe("Header with the user's name"),
    // By default none: proxies pass on what browsers send in headers that they do not set.
    groups: header()
      .optional()
      .describe("Header with the user's groups, separated by commas, if the proxy sets it; by default the account's"),
    "sign-out": httpUrl("https://sso.example.org/logout").optional().describe("The page that signs people out"),
  })
  .optional()
  .describe("Sign-in through a proxy in front of the web pages");

/** Spread into the schema of the whole file. */
export const peopleShape = { access: accessSchema, proxy: proxySchema, ...signInShape };

export type PeopleConfig = z.output<z.ZodObject<typeof peopleShape>>;
export type AccessConfig = PeopleConfig["access"];

/** Whether the list has the person, by name or by group. */
export function includesPerson(list: readonly string[], name: string, groups: readonly string[]): boolean {
  return list.some((entry) =>
    entry.startsWith("%") ? groups.includes(entry.slice(1)) : entry === EVERYBODY || entry === name,
  );
}
