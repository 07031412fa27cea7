/** Establishes who sent a request to the control port. Nothing that the sender claims counts without proof. */
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import { readSecret } from "../../core/config/read-secret.js";
import type { Caller, JobScope, Role } from "../../core/model/people/people.js";
import { isLoopback } from "../../core/net/access-list.js";
import { isLocalOrigin } from "../../core/net/browser-guard.js";
import type { PeopleConfig } from "./config.js";
import { type Credential, isPersonName } from "./credential.js";
import { type Credentials, idOf } from "./credentials.js";
import type { Groups } from "./groups.js";
import { higher, lower, rightsOf, roleOf } from "./roles.js";
import type { SignInMethods } from "./sign-in/method.js";
import { sameToken } from "./token.js";

/** The name of the person at the shell; percent-encoded like all names in headers. */
const USER_HEADER = "x-grate-user";

/** All are asked for each request, so a reload takes effect at once. */
export interface PeopleSources {
  readonly config: () => PeopleConfig;
  readonly groups: Groups;
  /** Ways to sign in, besides links and the proxy. */
  readonly methods: () => SignInMethods;
  /** Whose jobs the scheduler shows to its users. */
  readonly schedulerJobs: () => JobScope;
  /** Addresses at which people can sign in, the best first; each ends with a slash. */
  readonly pages: () => string[];
}

export interface CallersOptions extends PeopleSources {
  /** Anyone who can read it may do everything. */
  readonly controlToken: string;
  /** The viewer uses it to forward requests from browsers and scripts. On its own, it grants only what everybody may do. */
  readonly viewerToken: string;
  readonly credentials: Credentials;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Determines the role that a credential gives. */
type Ownership = Pick<Credential, "kind" | "name" | "method" | "role" | "grant" | "hasAccount">;

type Headers = Readonly<Record<string, string | string[] | undefined>>;

interface Request {
  readonly headers: Headers;
  readonly method?: string | undefined;
}

export class Callers {
  readonly #options: CallersOptions;
  readonly #log: RateLimitedLog;

  constructor(options: CallersOptions) {
    this.#options = options;
    this.#log = rateLimited(options.logger, options.clock);
  }

  /** @returns undefined without a valid token @throws Rejection */
  async callerOf({ headers, method }: Request): Promise<Caller | undefined> {
    const { controlToken, viewerToken } = this.#options;
    const given = /^Bearer +([^ ]+)$/i.exec(String(headers["authorization"]))?.[1];
    if (given === undefined) return undefined;
    if (sameToken(given, controlToken)) return this.#shell(headers, method);
    if (!sameToken(given, viewerToken)) return undefined;
    const [from = ""] = /^[\da-fA-F:.]{2,45}$/.exec(decoded(headers["x-grate-client"])) ?? [];
    const origin = decoded(headers["x-grate-origin"]);
    const person =
      (await this.#byToken(headers)) ??
      (await this.#bySession(headers)) ??
      (await this.#byProxy(headers, from)) ??
      this.#anonymous(from, origin);
    return { ...person, from, origin };
  }

  /** @returns undefined if the credential's owner has no role any more */
  async ownerOf(credential: Ownership): Promise<Caller | undefined> {
    const { name, kind, method, role: highest, grant, hasAccount } = credential;
    const allowed = method === "link" || method === "proxy" ? "admin" : this.#options.methods()[method]?.highestRole;
    const groups = await this.groupsOf(name);
    if (allowed === undefined || (hasAccount && groups?.length === 0)) return undefined;
    const role = lower(lower(highest, allowed), higher(grant, this.roleOf(name, groups)));
    if (role === "anonymous") return undefined;
    const via = kind === "token" ? "token" : "session";
    return { ...this.#rights(role), name, via, grant };
  }

  /** @returns undefined if the machine cannot tell */
  async groupsOf(name: string): Promise<readonly string[] | undefined> {
    try {
      return await this.#options.groups.of(name);
    } catch (error) {
      this.#log.warn("groups", { user: name, error: messageOf(error) }, "cannot determine a person's groups");
      return undefined;
    }
  }

  /** According to the configuration. */
  roleOf(name: string, groups: readonly string[] = []): Role {
    return roleOf(this.#options.config().access, name, groups);
  }

  #rights(role: Role, schedulerJobs = this.#options.schedulerJobs()) {
    return rightsOf(role, schedulerJobs, this.#options.config().access);
  }

  #shell(headers: Headers, method: string | undefined): Caller {
    const name = decoded(headers[USER_HEADER]).trim();
    const isName = isPersonName(name);
    if (!isName && method === "POST") {
      throw new Rejection("invalid", `expected the header ${USER_HEADER} with the name of the person who asks`);
    }
    return { ...this.#rights("admin"), name: isName ? name : "", via: "shell", grant: "admin" };
  }

  async #byToken(headers: Headers): Promise<Caller | undefined> {
    const secret = headers["x-grate-token"];
    if (secret === undefined) return undefined;
    const token = this.#options.credentials.find("token", String(secret));
    const owner = token && (await this.ownerOf(token));
    // Scripts must notice this: they would mistake the anonymous answer for their own.
    if (token === undefined || owner === undefined) throw new Rejection("unknown", "the token is wrong or has expired");
    this.#options.credentials.use(token, owner.role);
    return { ...owner, credential: idOf(token) };
  }

  async #bySession(headers: Headers): Promise<Caller | undefined> {
    const session = this.#options.credentials.find("session", String(headers["x-grate-session"] ?? ""));
    const owner = session && (await this.ownerOf(session));
    if (session === undefined || owner === undefined) return undefined;
    this.#options.credentials.use(session, owner.role);
    return { ...owner, credential: idOf(session) };
  }

  async #byProxy(headers: Headers, from: string): Promise<Caller | undefined> {
    const { proxy, access } = this.#options.config();
    const name = decoded(headers["x-grate-proxy-user"]);
    if (proxy === undefined || name === "") return undefined;
    if (!(await this.#isProxy(decoded(headers["x-grate-proxy"]), proxy))) {
      const message = "a request names a user without the proxy's secret; it counts as not signed in";
      this.#log.warn("proxy", { from, user: name.slice(0, 100) }, message);
      return undefined;
    }
    if (!isPersonName(name)) throw new Rejection("invalid", "the proxy sends an invalid user name");
    const given = proxy.groups && headers["x-grate-proxy-groups"];
    const groups = given === undefined ? await this.groupsOf(name) : groupsIn(decoded(given));
    const role = roleOf(access, name, groups ?? []);
    return role === "anonymous" ? undefined : { ...this.#rights(role), name, via: "proxy", grant: "anonymous" };
  }

  async #isProxy(given: string, { secret }: NonNullable<PeopleConfig["proxy"]>): Promise<boolean> {
    try {
      return sameToken(given, await readSecret(secret, "the proxy's secret"));
    } catch (error) {
      this.#log.warn("secret", { error: messageOf(error) }, "the proxy cannot sign anybody in");
      return false;
    }
  }

  /**
   * Without `access.jobs`, names of jobs are only for people at this machine. A proxy can hide where they are, and pages with HTTPS
   * are behind one.
   */
  #anonymous(from: string, origin: string): Caller {
    const { config, pages } = this.#options;
    const isProxied = config().proxy !== undefined || pages().some((page) => page.startsWith("https:"));
    const isHere = isLoopback(from) && isLocalOrigin(origin) && !isProxied;
    return { ...this.#rights("anonymous", isHere ? undefined : "none"), name: "", via: "anonymous" };
  }
}

/** A group's name may have spaces. */
function groupsIn(text: string): string[] {
  return text
    .split(/[,;]/)
    .map((group) => group.trim())
    .filter((group) => group !== "");
}

function decoded(header: string | string[] | undefined): string {
  try {
    return decodeURIComponent(String(header ?? ""));
  } catch {
    return "";
  }
}
