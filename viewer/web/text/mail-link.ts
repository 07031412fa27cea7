/** Composes an email to a job's owner, to be sent from the user's own mail client. */
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";

/** Matches ordinary user names. Other names are omitted because they could alter the email address. */
const USER_NAME_PATTERN = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

/** Builds a mailto: link to a job's owner. The link has no recipient if the user name cannot be used as an address. */
export function buildMailLink(
  { id, name, user }: Pick<JobRecord, "id" | "name" | "user">,
  lines: readonly string[],
): string {
  const fields = { subject: `Your job ${id} (${name})`, body: lines.join("\r\n") };
  const query = Object.entries(fields).map(([field, text]) => `${field}=${encodeURIComponent(text)}`);
  return `mailto:${USER_NAME_PATTERN.test(user) ? user : ""}?${query.join("&")}`;
}
