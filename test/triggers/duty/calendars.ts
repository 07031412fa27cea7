/**
 * Builds an iCalendar document. Each event consists of a title, a start, an end and optional additional lines, such as
 * "eva 20261221T180000Z 20261222T080000Z RRULE:FREQ=DAILY".
 */
export function buildCalendar(...events: readonly string[]): string {
  const lines = events.flatMap((event, i) => {
    const [title, begin = "", end = "", ...more] = event.split(" ");
    const formatProperty = (name: string, time: string) =>
      time.startsWith(";") ? `${name}${time}` : `${name}:${time}`;
    const uid = more.some((line) => line.startsWith("UID")) ? [] : [`UID:${i}`];
    return [
      "BEGIN:VEVENT",
      ...uid,
      `SUMMARY:${title}`,
      formatProperty("DTSTART", begin),
      formatProperty("DTEND", end),
      ...more,
      "END:VEVENT",
    ];
  });
  return ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:test", ...lines, "END:VCALENDAR", ""].join("\r\n");
}
