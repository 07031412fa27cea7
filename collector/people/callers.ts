import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import { readSecret } from "../../core/config/read-secret.js";
import type { Caller, JobScope, Role } from "../../core/model/people/people.js";
import { isLoopback } from "../../core/net/access-list.js";
import { isLocalOrigin } from "../../core/net/browser-guard.js";
import type { PeopleConfig } from "./config.js";
import { type Credential, isValidUserName } from "./credential.js";
import { type Credentials, getCredentialId } from "./credentials.js";
import type { Groups } from "./groups.js";
import { getRights, maxRole, minRole, resolveRole } from "./roles.js";
import type { SignInMethods } from "./sign-in/method.js";
import { isSameToken } from "./token.js";

/** The header that carries the shell user's name. Like all names in headers, it is percent-encoded. */
const USER_HEADER = "x-grate-user";

/** Settings and lookups that are consulted on every request, so that a reload takes effect immediately. */
export interface PeopleSources {
  readonly config: () => PeopleConfig;
  readonly groups: Groups;
  /** Sign-in methods other than links and the proxy. */
  readonly methods: () => SignInMethods;
  /** Returns the job visibility that the scheduler grants its users. */
  readonly schedulerJobs: () => JobScope;
  /** Returns the sign-in URLs in order of preference, each with a trailing slash. */
  readonly pages: () => string[];
}

export interface CallersOptions extends PeopleSources {
  /** The control token. Anyone who can read it has full access. */
  readonly controlToken: string;
  /**
   * The token that the viewer uses to forward requests from browsers and scripts. On its own, it grants only anonymous
   * access.
   */
  readonly viewerToken: string;
  readonly credentials: Credentials;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The fields that determine which role a credential grants. */
type Ownership = Pick<Credential, "kind" | "name" | "method" | "role" | "grant" | "hasAccount">;

type Headers = Readonly<Record<string, string | string[] | undefined>>;

interface Request {
  readonly headers: Headers;
  readonly method?: string | undefined;
}

/** Authenticates requests to the control port. A claimed identity is trusted only with a valid token or secret. */
export class Callers {
  readonly #options: CallersOptions;
  readonly #log: RateLimitedLog;

  constructor(options: CallersOptions) {
    this.#options = options;
    this.#log = createRateLimitedLog(options.logger, options.clock);
  }

  /**
   * Identifies the sender of a request.
   * @returns undefined if the request has no valid token
   * @throws Rejection
   */
  async authenticate({ headers, method }: Request): Promise<Caller | undefined> {
    const { controlToken, viewerToken } = this.#options;
    const provided = /^Bearer +([^ ]+)$/i.exec(String(headers["authorization"]))?.[1];
    if (provided === undefined) return undefined;
    if (isSameToken(provided, controlToken)) return this.#authenticateShell(headers, method);
    if (!isSameToken(provided, viewerToken)) return undefined;
    const [from = ""] = /^[\da-fA-F:.]{2,45}$/.exec(decodeHeader(headers["x-grate-client"])) ?? [];
    const origin = decodeHeader(headers["x-grate-origin"]);
    const person =
      (await this.#authenticateToken(headers)) ??
      (await this.#authenticateSession(headers)) ??
      (await this.#authenticateProxy(headers, from)) ??
      this.#createAnonymous(from, origin);
    return { ...person, from, origin };
  }

  /** Returns the credential's owner with their current rights, or undefined if they no longer have a role. */
  async resolveOwner(credential: Ownership): Promise<Caller | undefined> {
    const { name, kind, method, role: highest, grant, hasAccount } = credential;
    const allowed = method === "link" || method === "proxy" ? "admin" : this.#options.methods()[method]?.highestRole;
    const groups = await this.lookUpGroups(name);
    if (allowed === undefined || (hasAccount && groups?.length === 0)) return undefined;
    const role = minRole(minRole(highest, allowed), maxRole(grant, this.getConfiguredRole(name, groups)));
    if (role === "anonymous") return undefined;
    const via = kind === "token" ? "token" : "session";
    return { ...this.#getRights(role), name, via, grant };
  }

  /** Looks up a user's groups. Returns undefined if the lookup fails. */
  async lookUpGroups(name: string): Promise<readonly string[] | undefined> {
    try {
      return await this.#options.groups.of(name);
    } catch (error) {
      this.#log.warn("groups", { user: name, error: getErrorMessage(error) }, "cannot determine a user's groups");
      return undefined;
    }
  }

  /** Returns the role that the configuration assigns to a user. */
  getConfiguredRole(name: string, groups: readonly string[] = []): Role {
    return resolveRole(this.#options.config().access, name, groups);
  }

  #getRights(role: Role, schedulerJobs = this.#options.schedulerJobs()) {
    return getRights(role, schedulerJobs, this.#options.config().access);
  }

  #authenticateShell(headers: Headers, method: string | undefined): Caller {
    const name = decodeHeader(headers[USER_HEADER]).trim();
    const isValidName = isValidUserName(name);
    if (!isValidName && method === "POST") {
      throw new Rejection("invalid", `the ${USER_HEADER} header with the requester's name is required`);
    }
    return { ...this.#getRights("admin"), name: isValidName ? name : "", via: "shell", grant: "admin" };
  }

  async #authenticateToken(headers: Headers): Promise<Caller | undefined> {
    const secret = headers["x-grate-token"];
    if (secret === undefined) return undefined;
    const token = this.#options.credentials.find("token", String(secret));
    const owner = token && (await this.resolveOwner(token));
    // Fail explicitly; otherwise, a script could mistake the anonymous response for an authenticated one.
    if (token === undefined || owner === undefined)
      throw new Rejection("unknown", "the token is invalid or has expired");
    this.#options.credentials.use(token, owner.role);
    return { ...owner, credential: getCredentialId(token) };
  }

  async #authenticateSession(headers: Headers): Promise<Caller | undefined> {
    const session = this.#options.credentials.find("session", String(headers["x-grate-session"] ?? ""));
    const owner = session && (await this.resolveOwner(session));
    if (session === undefined || owner === undefined) return undefined;
    this.#options.credentials.use(session, owner.role);
    return { ...owner, credential: getCredentialId(session) };
  }

  async #authenticateProxy(headers: Headers, from: string): Promise<Caller | undefined> {
    const { proxy, access } = this.#options.config();
    const name = decodeHeader(headers["x-grate-proxy-user"]);
    if (proxy === undefined || name === "") return undefined;
    if (!(await this.#isProxy(decodeHeader(headers["x-grate-proxy"]), proxy))) {
      const message = "a request has a user header but lacks the proxy's secret; treating the request as anonymous";
      this.#log.warn("proxy", { from, user: name.slice(0, 100) }, message);
      return undefined;
    }
    if (!isValidUserName(name)) throw new Rejection("invalid", "the proxy sent an invalid user name");
    const provided = proxy.groups && headers["x-grate-proxy-groups"];
    const groups = provided === undefined ? await this.lookUpGroups(name) : parseGroups(decodeHeader(provided));
    const role = resolveRole(access, name, groups ?? []);
    return role === "anonymous" ? undefined : { ...this.#getRights(role), name, via: "proxy", grant: "anonymous" };
  }

  async #isProxy(provided: string, { secret }: NonNullable<PeopleConfig["proxy"]>): Promise<boolean> {
    try {
      return isSameToken(provided, await readSecret(secret, "the proxy's secret"));
    } catch (error) {
      this.#log.warn("secret", { error: getErrorMessage(error) }, "proxy sign-in is unavailable");
      return false;
    }
  }

  /**
   * Creates the caller for an anonymous request. Unless `access.jobs` is set, job names are shown only to local users.
   * A proxy can hide where a request comes from, and HTTPS pages are always behind a proxy.
   */
  #createAnonymous(from: string, origin: string): Caller {
    const { config, pages } = this.#options;
    const isProxied = config().proxy !== undefined || pages().some((page) => page.startsWith("https:"));
    const isLocal = isLoopback(from) && isLocalOrigin(origin) && !isProxied;
    return { ...this.#getRights("anonymous", isLocal ? undefined : "none"), name: "", via: "anonymous" };
  }
}

/** Splits a group list on commas and semicolons. Group names may contain spaces. */
function parseGroups(text: string): string[] {
  return text
    .split(/[,;]/)
    .map((group) => group.trim())
    .filter((group) => group !== "");
}

function decodeHeader(header: string | string[] | undefined): string {
  try {
    return decodeURIComponent(String(header ?? ""));
  } catch {
    return "";
  }
}
