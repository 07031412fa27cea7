import { describe, expect, it } from "vitest";
import type { Address } from "../../../core/net/address.js";
import { AddressList } from "../../../sensors/ganglia/xml-poller.js";

const A: Address = { host: "a", port: 8649 };
const B: Address = { host: "b", port: 8649 };
const C: Address = { host: "c", port: 8649 };

const joinNames = (addresses: readonly Address[]) => addresses.map((address) => address.host).join("");

describe("AddressList", () => {
  it("starts with the first address, then tries the others in order", () => {
    expect(joinNames(new AddressList([A, B, C]).listCandidates())).toBe("abc");
  });

  it("keeps using the address that last responded", () => {
    const list = new AddressList([A, B, C]);
    list.listCandidates();
    list.markSucceeded(C);
    expect(list.current).toBe(C);
    expect(joinNames(list.listCandidates())).toBe("cab");
  });

  it("tries the preferred address again on every twentieth poll", () => {
    const list = new AddressList([A, B, C]);
    list.listCandidates();
    list.markSucceeded(B);
    const orders = Array.from({ length: 40 }, () => {
      const order = joinNames(list.listCandidates());
      list.markSucceeded(B);
      return order;
    });
    expect(orders).toEqual(Array.from({ length: 40 }, (_, i) => (i % 20 === 19 ? "abc" : "bac")));
  });

  it("stays with the preferred address once it responds again", () => {
    const list = new AddressList([A, B, C]);
    list.listCandidates();
    list.markSucceeded(B);
    for (let i = 0; i < 20; i++) list.listCandidates();
    list.markSucceeded(A);
    expect(Array.from({ length: 30 }, () => joinNames(list.listCandidates()))).toEqual(Array(30).fill("abc"));
  });

  it("resets the poll count after switching to another address", () => {
    const list = new AddressList([A, B, C]);
    list.listCandidates();
    list.markSucceeded(B);
    for (let i = 0; i < 15; i++) list.listCandidates();
    list.markSucceeded(C);
    const orders = Array.from({ length: 20 }, () => joinNames(list.listCandidates()));
    expect(orders.indexOf("acb")).toBe(19);
  });

  it("works with a single address", () => {
    const list = new AddressList([A]);
    list.listCandidates();
    list.markSucceeded(A);
    expect(list.listCandidates()).toEqual([A]);
  });

  it("rejects an empty list and unknown addresses", () => {
    expect(() => new AddressList([])).toThrow("BUG: the address list is empty");
    expect(() => new AddressList([A]).markSucceeded(B)).toThrow("BUG: the address that succeeded is not in the list");
  });
});
