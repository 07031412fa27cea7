/**
 * Identifies who uses a limited resource. Capacity is reserved by role before it is shared by sender, because anyone
 * can pose as any number of addresses, but nobody can pose as another role.
 */
import type { SenderRole } from "../model/people/people.js";

/** The number of sender roles. */
export const SENDER_ROLE_COUNT = 3;

export interface Sender {
  readonly role: SenderRole;
  /** Distinguishes the senders within a role: the name of a person who is signed in, or else an address. */
  readonly key: string;
}

/** Counts how much of a resource each role and each sender holds. */
export class Usage {
  readonly #byRole = { anonymous: 0, user: 0, operator: 0 };
  readonly #bySender = new Map<string, number>();

  get total(): number {
    return this.#byRole.anonymous + this.#byRole.user + this.#byRole.operator;
  }

  getRoleAmount(role: SenderRole): number {
    return this.#byRole[role];
  }

  getSenderAmount(sender: Sender): number {
    return this.#bySender.get(formatSender(sender)) ?? 0;
  }

  /** Adds to what a sender holds. A negative amount releases it. */
  add(sender: Sender, amount: number): void {
    this.#byRole[sender.role] += amount;
    const held = this.getSenderAmount(sender) + amount;
    if (held > 0) this.#bySender.set(formatSender(sender), held);
    else this.#bySender.delete(formatSender(sender));
  }
}

const formatSender = ({ role, key }: Sender) => `${role} ${key}`;
