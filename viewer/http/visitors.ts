/**
 * Finds out who sent a request. The viewer forwards its credentials to the collector and remembers the answer for a moment;
 * it decides nothing itself.
 */
import { createHash } from "node:crypto";
import type { FastifyRequest } from "fastify";
import { type Clock, type Timer, withDeadline } from "../../core/base/clock.js";
import { FairLimit } from "../../core/base/fair-limit.js";
import { keepNewest } from "../../core/base/maps.js";
import { type Me, meSchema } from "../../core/control-port/people-response.js";
import { isLoopback } from "../../core/net/access-list.js";
import { isLocalOrigin } from "../../core/net/browser-guard.js";
import { clientOf } from "../../core/net/client-limit.js";
import { CollectorUnreachable, MalformedAnswer } from "../client/client.js";
import { ANSWER_LIMIT_MS, type ControlPort } from "../client/control-client.js";
import { HttpProblem, tooManyWaiting } from "./problem.js";

/** People can still read for this long after their session has ended or their role was taken away. */
export const FRESH_MS = 10_000;
/** While the collector does not answer, people stay signed in for this long. */
export const KEPT_MS = 10 * 60_000;
/** After this time, the previous answer is used if there is one. */
const PATIENCE_MS = 2_000;
/** People, tokens and browsers with an old cookie. If there are more, the oldest answers are forgotten. */
const KNOWN_MAX = 4_096;
export const QUESTIONS_AT_ONCE = 8;
export const QUESTIONS_WAITING_MAX = 64;

/** Headers in which the site's proxy names the person. */
export interface ProxyHeaders {
  readonly user: string;
  readonly groups?: string | undefined;
}

type Headers = Readonly<Record<string, string>>;

interface Identity {
  readonly me: Me;
  /** monotonicMs */
  readonly answeredMs: number;
}

interface Known {
  /** monotonicMs */
  readonly askedMs: number;
  readonly identity: Promise<Identity>;
}

/** What the viewer's own configuration says about people; the collector has the last word. */
export interface PeopleSettings {
  /** Absent: no proxy signs people in. */
  readonly proxy?: ProxyHeaders | undefined;
  /** Whether people may read without signing in. Only used while the viewer has no token for the control port. */
  readonly access?: { readonly anonymous: "read" | "none" };
}

export interface VisitorsOptions {
  readonly control: ControlPort;
  readonly clock: Clock;
  readonly people?: PeopleSettings | undefined;
}

export class Visitors {
  readonly #control: ControlPort;
  readonly #clock: Clock;
  readonly #people: PeopleSettings;
  /** By keyOf, the newest last. */
  readonly #known = new Map<string, Known>();
  readonly #places = new FairLimit({
    atOnce: QUESTIONS_AT_ONCE,
    waitingMax: QUESTIONS_WAITING_MAX,
    tooMany: tooManyWaiting,
  });

  constructor({ control, clock, people = {} }: VisitorsOptions) {
    this.#control = control;
    this.#clock = clock;
    this.#people = people;
  }

  /** The control port, on behalf of the person who sent the request. */
  control(request: FastifyRequest): ControlPort {
    return this.#control.as({ ...this.#credentials(request), ...circumstances(request) });
  }

  /** @throws CollectorUnreachable, CollectorRejected, MalformedAnswer, HttpProblem */
  async me(request: FastifyRequest): Promise<Me> {
    return (await this.#identify(request, this.#credentials(request)).identity).me;
  }

  /** @throws HttpProblem if this person may not see anything */
  async checkReader(request: FastifyRequest): Promise<void> {
    const { name, permissions } = await this.me(request);
    if (permissions.includes("read")) return;
    throw name === "" ? new HttpProblem(401, "sign in to see this") : new HttpProblem(403, "you may not see this");
  }

  /**
   * @param onEnd called within FRESH_MS once the person is no longer signed in, or may no longer read
   * @returns stops watching
   */
  watch(request: FastifyRequest, onEnd: () => void): () => void {
    const credentials = this.#credentials(request);
    let name: string | undefined;
    let timer: Timer | undefined;
    let isOver = false;
    const check = async () => {
      const { askedMs, identity } = this.#identify(request, credentials);
      const me = await identity.then(
        (one) => one.me,
        () => undefined,
      );
      if (isOver) return;
      name ??= me?.name;
      if (me === undefined || me.name !== name || !me.permissions.includes("read")) onEnd();
      else timer = this.#clock.setTimer(check, Math.max(0, askedMs + FRESH_MS - this.#clock.monotonicMs()));
    };
    void check();
    return () => {
      isOver = true;
      timer?.cancel();
    };
  }

  #identify(request: FastifyRequest, credentials: Headers): Known {
    const key = keyOf(request, credentials);
    const askedMs = this.#clock.monotonicMs();
    const before = this.#known.get(key);
    if (before !== undefined && askedMs - before.askedMs < FRESH_MS) return before;
    const known = { askedMs, identity: this.#ask(request, credentials, before) };
    keepNewest(this.#known, key, known, KNOWN_MAX);
    // A failure is not remembered: the collector may have just started.
    known.identity.catch(() => this.#known.delete(key));
    return known;
  }

  async #ask(request: FastifyRequest, credentials: Headers, before: Known | undefined): Promise<Identity> {
    const last = await before?.identity.catch(() => undefined);
    const port = this.#control.as({ ...credentials, ...circumstances(request) });
    const question = async (): Promise<Identity> => {
      const signal = new AbortController().signal;
      const me = (await port.read("/me", {}, meSchema, signal)) ?? this.#anybody();
      return { me, answeredMs: this.#clock.monotonicMs() };
    };
    const late = () => new CollectorUnreachable("the collector does not say who you are");
    const patienceMs = last === undefined ? ANSWER_LIMIT_MS : PATIENCE_MS;
    try {
      const answer = this.#places.run(clientOf(request.ip), question);
      return await withDeadline(this.#clock, answer, patienceMs, late);
    } catch (error) {
      if (!(error instanceof CollectorUnreachable || error instanceof MalformedAnswer)) throw error;
      const isAnonymous = Object.keys(credentials).length === 0;
      if (last !== undefined && (isAnonymous || this.#clock.monotonicMs() - last.answeredMs < KEPT_MS)) return last;
      if (isAnonymous) throw error;
      return this.#identify(request, {}).identity;
    }
  }

  #anybody(): Me {
    const permissions: Me["permissions"] = this.#people.access?.anonymous === "none" ? [] : ["read"];
    return { name: "", role: "anonymous", via: "anonymous", permissions, jobs: "none", signInMethods: [] };
  }

  /** As the browser or script sent them; empty for people who are not signed in. */
  #credentials({ headers, socket }: FastifyRequest): Headers {
    const session = cookieIn(headers.cookie, cookieName(socket.localPort));
    const token = /^Bearer +(grate_[\w-]{1,200})$/i.exec(headers.authorization ?? "")?.[1];
    return {
      ...(session !== undefined && { "x-grate-session": session }),
      ...(token !== undefined && { "x-grate-token": token }),
      ...this.#namedByProxy(headers),
    };
  }

  #namedByProxy(headers: FastifyRequest["headers"]): Headers {
    const { user = "", groups = "" } = this.#people.proxy ?? {};
    const name = headers[user.toLowerCase()];
    const ofGroups = headers[groups.toLowerCase()];
    if (name === undefined) return {};
    return {
      "x-grate-proxy": encoded(headers["x-grate-proxy"]),
      "x-grate-proxy-user": encoded(name),
      ...(ofGroups !== undefined && { "x-grate-proxy-groups": encoded(ofGroups) }),
    };
  }
}

function circumstances(request: FastifyRequest): Headers {
  return { "x-grate-client": encodeURIComponent(request.ip), "x-grate-origin": encoded(originOf(request)) };
}

/**
 * As the browser has it: "https://grate.example.org". Programs can send any Origin and X-Forwarded-Host, so the former counts only
 * where it was compared with the host, and the latter never.
 */
function originOf({ headers, protocol, routeOptions }: FastifyRequest): string {
  const checked = routeOptions.config.isChange === true ? headers.origin : undefined;
  return checked ?? `${protocol}://${headers.host}`;
}

/** People who are not signed in share one answer, which can depend on whether they are at this machine. */
function keyOf(request: FastifyRequest, credentials: Headers): string {
  const text = JSON.stringify([isLoopback(request.ip) && isLocalOrigin(originOf(request)), credentials]);
  return createHash("sha256").update(text).digest("base64url");
}

/** Browsers send a cookie to all ports of a host. */
export const cookieName = (port = 0) => `__Host-grate-${port}`;

/** @returns undefined also if there are two, because one of them must have been planted */
function cookieIn(header = "", name: string): string | undefined {
  const values = header.split(";").flatMap((pair) => {
    const [given, value = ""] = pair.trim().split("=", 2);
    return given === name && /^[\w-]{1,200}$/.test(value) ? [value] : [];
  });
  return values.length === 1 ? values[0] : undefined;
}

/** Node reads the bytes of a header as Latin-1, and proxies write UTF-8. */
function encoded(value: string | readonly string[] = ""): string {
  return encodeURIComponent(Buffer.from(String(value), "latin1").toString("utf8"));
}
