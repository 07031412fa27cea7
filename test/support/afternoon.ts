/**
 * Returns a time zone in which it is currently afternoon, for tests that must not depend on the time of day. (Pages add
 * the date to times that fall on other days, and the demo's slow hour is in the morning.)
 * @returns a zone name, such as "Etc/GMT-14" at midnight UTC; the sign is inverted from the usual convention
 */
export function findAfternoonZone(nowMs: number): string {
  const hours = new Date(nowMs).getUTCHours() - 14;
  return `Etc/GMT${hours < 0 ? "" : "+"}${hours}`;
}
