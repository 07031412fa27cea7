/**
 * Parses an untrusted URL as a browser would, returning undefined unless it is a plain HTTP(S) URL. This prevents
 * `javascript:` links and spoofed URLs such as `http://bank.example@elsewhere/`, since the URLs come from the network.
 */
export function toSafeLink(text: string): URL | undefined {
  if (!URL.canParse(text)) return undefined;
  const url = new URL(text);
  return /^https?:$/.test(url.protocol) && url.username + url.password === "" ? url : undefined;
}
