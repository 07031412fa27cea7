export interface ServerUrl<Scheme extends string> {
  readonly scheme: Scheme;
  readonly host: string;
  readonly port: number;
}

/**
 * Parses a non-HTTP server URL such as "smtp://mail:25".
 * @param ports allowed schemes and their default ports
 * @returns undefined if the URL is invalid, uses another scheme, or contains a user, path or query
 */
export function parseServerUrl<Scheme extends string>(
  text: string,
  ports: Readonly<Record<Scheme, number>>,
): ServerUrl<Scheme> | undefined {
  const match = /^([a-z]+):\/\/(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]+))(?::(\d{1,5}))?\/?$/.exec(text);
  const [, scheme = "", address, name = "", port] = match ?? [];
  if (!Object.hasOwn(ports, scheme)) return undefined;
  const knownScheme = scheme as Scheme;
  const url = { scheme: knownScheme, host: address ?? name, port: Number(port ?? ports[knownScheme]) };
  return url.port >= 1 && url.port <= 65_535 ? url : undefined;
}
