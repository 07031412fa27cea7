/** Masks secrets in the configuration, which must never be logged or displayed. */

export const MASK = "***";

/** Returns whether a value under this key is likely to be a secret. */
export function isSecretKey(key: string): boolean {
  return /pass|secret|token|credential|basic[-_]?auth|(?:api|private)[-_]?key/i.test(key);
}

/** Masks the passwords of any URLs in the text. */
export function maskUrls(text: string): string {
  return text.replace(/(\/\/[^/@\s:"']*):[^/@\s"']*@/g, `$1:${MASK}@`);
}
