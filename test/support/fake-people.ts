/** Fakes for a collector's users, sessions and tokens. */
import { z } from "zod";
import type { Callers } from "../../collector/people/callers.js";
import { peopleShape } from "../../collector/people/config.js";
import type { Credential, CredentialStore } from "../../collector/people/credential.js";
import { People, type PeoplePorts } from "../../collector/people/people.js";
import { silentLogger } from "../../core/base/log.js";
import { VirtualClock } from "./virtual-clock.js";

/** A credential store that keeps sessions and tokens in memory. */
export class MemoryCredentials implements CredentialStore {
  readonly stored = new Map<string, Credential>();
  /** If set, save() and delete() throw this error. */
  error: Error | undefined;

  load(): Credential[] {
    return [...this.stored.values()];
  }

  save(credentials: readonly Credential[]): void {
    if (this.error !== undefined) throw this.error;
    for (const credential of credentials) this.stored.set(credential.hash, credential);
  }

  delete(hashes: readonly string[]): void {
    if (this.error !== undefined) throw this.error;
    for (const hash of hashes) this.stored.delete(hash);
  }

  close(): void {}
}

interface FakePeopleOptions extends Partial<Omit<PeoplePorts, "config" | "groups">> {
  /** Returns the settings as written in the configuration file. */
  readonly config?: () => Readonly<Record<string, unknown>>;
  /** Groups by user name. */
  readonly groups?: Readonly<Record<string, readonly string[]>>;
}

const schema = z.strictObject(peopleShape);

/** Creates the dependencies of `People`, by default with an empty configuration and an in-memory store. */
export function createFakePeople({
  config = () => ({}),
  groups = {},
  ...overrides
}: FakePeopleOptions = {}): PeoplePorts {
  return {
    config: () => schema.parse(config()),
    store: new MemoryCredentials(),
    groups: { of: async (name) => (Object.hasOwn(groups, name) ? (groups[name] ?? []) : []) },
    methods: () => ({}),
    schedulerJobs: () => "all",
    pages: () => ["http://127.0.0.1:8660/"],
    ...overrides,
  };
}

/** Creates the `Callers` of a collector that has the given control token. */
export function createFakeCallers(controlToken: string): Callers {
  const audit = { path: "", write: () => {} };
  const parts = { ...createFakePeople(), audit, clock: new VirtualClock(), logger: silentLogger };
  return new People({ ...parts, controlToken, viewerToken: "v".repeat(43) }).callers;
}
