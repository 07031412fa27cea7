/** Settings for signing in with the cluster's own authentication: the keys `munge` and `pam`. */
import { z } from "zod";

const createSocketPathSchema = () => z.string().regex(/^\//, "expected the absolute path of a Unix socket");

const mungeSchema = z
  .union(
    [
      z.literal(false),
      z.strictObject({
        socket: createSocketPathSchema().default("/run/munge/munge.socket.2").describe("Path of the munged socket"),
        roles: z
          .boolean()
          .default(false)
          .describe(
            "Also allow operators and admins to sign in; in munge 0.5.17 and earlier, any local user can forge credentials (CVE-2026-25506)",
          ),
      }),
    ],
    "expected false, or settings such as { roles: true }",
  )
  .prefault({})
  .describe("Lets users sign in from login nodes if munged is running; `false` disables this");

/** The sign-in keys, which are spread into the top-level schema. */
export const signInShape = {
  munge: mungeSchema,
  pam: createSocketPathSchema()
    .optional()
    .describe(
      "Path of the saslauthd socket, such as /run/saslauthd/mux; lets users sign in with their cluster password",
    ),
};

export type SignInConfig = z.output<z.ZodObject<typeof signInShape>>;
