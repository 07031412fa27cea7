/** A mail to the owner of a job, for the reader's own mail program. */
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";

/** Usual names of users. Others are left out, because they could change the address. */
const USER = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

/** @returns a mailto: link, without a recipient if the user's name cannot be an address */
export function mailLink(
  { id, name, user }: Pick<JobRecord, "id" | "name" | "user">,
  lines: readonly string[],
): string {
  const fields = { subject: `Your job ${id} (${name})`, body: lines.join("\r\n") };
  const query = Object.entries(fields).map(([field, text]) => `${field}=${encodeURIComponent(text)}`);
  return `mailto:${USER.test(user) ? user : ""}?${query.join("&")}`;
}
