/** Ways to sign in with the cluster's own means: the keys `munge` and `pam`. */
import { z } from "zod";

const socketPath = () => z.string().regex(/^\//, "expected the absolute path of a Unix socket");

const mungeSchema = z
  .union(
    [
      z.literal(false),
      z.strictObject({
        socket: socketPath().default("/run/munge/munge.socket.2").describe("Where munged listens"),
        roles: z
          .boolean()
          .default(false)
          .describe(
            "Also sign in operators and admins; up to munge 0.5.17, any local user can forge credentials (CVE-2026-25506)",
          ),
      }),
    ],
    "expected false, or settings such as { roles: true }",
  )
  .prefault({})
  .describe("Lets users sign in from login nodes if munged is running; `false` turns this off");

/** Spread into the schema of the whole file. */
export const signInShape = {
  munge: mungeSchema,
  pam: socketPath()
    .optional()
    .describe("Socket of saslauthd, such as /run/saslauthd/mux: people sign in with their password on the cluster"),
};

export type SignInConfig = z.output<z.ZodObject<typeof signInShape>>;
