/** People of a collector without configuration; sessions and tokens are kept in memory. */
import { z } from "zod";
import type { Callers } from "../../collector/people/callers.js";
import { peopleShape } from "../../collector/people/config.js";
import type { Credential, CredentialStore } from "../../collector/people/credential.js";
import { People, type PeoplePorts } from "../../collector/people/people.js";
import { silentLogger } from "../../core/base/log.js";
import { VirtualClock } from "./virtual-clock.js";

export class MemoryCredentials implements CredentialStore {
  readonly kept = new Map<string, Credential>();
  /** If set, saving fails with it. */
  fault: Error | undefined;

  load(): Credential[] {
    return [...this.kept.values()];
  }

  save(credentials: readonly Credential[]): void {
    if (this.fault !== undefined) throw this.fault;
    for (const one of credentials) this.kept.set(one.hash, one);
  }

  delete(hashes: readonly string[]): void {
    if (this.fault !== undefined) throw this.fault;
    for (const hash of hashes) this.kept.delete(hash);
  }

  close(): void {}
}

interface PeopleWords extends Partial<Omit<PeoplePorts, "config" | "groups">> {
  /** As in the configuration file. */
  readonly config?: () => Readonly<Record<string, unknown>>;
  /** By name. */
  readonly groups?: Readonly<Record<string, readonly string[]>>;
}

const schema = z.strictObject(peopleShape);

export function madePeople({ config = () => ({}), groups = {}, ...others }: PeopleWords = {}): PeoplePorts {
  return {
    config: () => schema.parse(config()),
    store: new MemoryCredentials(),
    groups: { of: async (name) => (Object.hasOwn(groups, name) ? (groups[name] ?? []) : []) },
    methods: () => ({}),
    schedulerJobs: () => "all",
    pages: () => ["http://grate.localhost:8660/"],
    ...others,
  };
}

/** For a collector with this control token. */
export function madeCallers(controlToken: string): Callers {
  const audit = { path: "", write: () => {} };
  const parts = { ...madePeople(), audit, clock: new VirtualClock(), logger: silentLogger };
  return new People({ ...parts, controlToken, viewerToken: "v".repeat(43) }).callers;
}
