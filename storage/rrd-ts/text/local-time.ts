/**
 * Formats a time in the local time zone for the comments in a dump: "2001-09-09 01:46:40 UTC".
 * @param timeS Unix time in seconds
 */
export function formatLocalTime(timeS: number): string {
  const date = new Date(timeS * 1_000);
  if (Number.isNaN(date.getTime())) return String(timeS);
  const pad = (count: number) => String(count).padStart(2, "0");
  const day = `${String(date.getFullYear()).padStart(4, "0")}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
  const zone = new Intl.DateTimeFormat("en-US", { timeZoneName: "short" })
    .formatToParts(date)
    .find(({ type }) => type === "timeZoneName")?.value;
  return `${day} ${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())} ${zone ?? ""}`;
}
