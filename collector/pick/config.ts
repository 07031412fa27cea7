/** The key `pools`: DNS names for the hosts with the most free capacity. */

import { z } from "zod";
import { duration, hostPatterns, parsedWith } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { parseAddress } from "../../core/net/address.js";

/** Each runs one nsupdate at a time. */
export const POOLS_MAX = 32;

const SERVER_EXPECTED = 'a DNS server such as "10.0.0.53", "ns1" or "[fd00::53]:5353"';

function parseServer(text: string) {
  const address = parseAddress(text) ?? { host: text, port: 53 };
  return /^[\w.:-]+$/.test(address.host) ? address : undefined;
}

const poolSchema = z.strictObject({
  name: z
    .string()
    .max(253)
    .regex(
      /^(?:[A-Za-z0-9][A-Za-z0-9-]{0,62}\.)+[A-Za-z][A-Za-z0-9-]{0,62}\.?$/,
      "expected a full name such as free.cluster.example",
    )
    .transform((name) => name.replace(/\.$/, "").toLowerCase())
    .describe("The full DNS name, such as free.cluster.example"),
  hosts: hostPatterns().prefault("*").describe("The hosts to choose from; by default all except those in infra"),
  best: z.number().int().min(1).max(20).default(5).describe("How many hosts the name points to"),
  server: z
    .string(`expected ${SERVER_EXPECTED}`)
    .transform(parsedWith(parseServer, (text) => `${JSON.stringify(text)}, expected ${SERVER_EXPECTED}`))
    .describe("The primary DNS server of the zone"),
  key: z
    .strictObject(
      { file: z.string().regex(/^\//, "expected an absolute path").describe("Absolute path of the key file") },
      'expected { file: "/path" }',
    )
    .describe("A key made by tsig-keygen, which should be allowed to change only this name"),
  ttl: duration({ minMs: 1_000, maxMs: HOUR_MS }).prefault("30s").describe("How long clients may cache the name"),
});

export type PoolConfig = z.output<typeof poolSchema>;

export const poolsSchema = z
  .array(poolSchema)
  .max(POOLS_MAX)
  .refine((pools) => new Set(pools.map(({ name }) => name)).size === pools.length, "two pools have the same name")
  .default([])
  .describe("DNS names that point to the hosts with the most free capacity; maintained with nsupdate");

/** @param hosts names, with or without their domain @returns an explanation if the pool would overwrite a host's address */
export function takenNameFault({ name }: Pick<PoolConfig, "name">, hosts: Iterable<string>): string | undefined {
  const [short] = name.split(".");
  for (const host of hosts) {
    if (![name, short].includes(host.toLowerCase())) continue;
    return `the name belongs to the host ${host} and is left alone; choose another name for the pool`;
  }
  return undefined;
}
