import type { HTMLAttributes } from "preact";
import { linkToJob } from "../frame/address.js";

interface Props extends Omit<HTMLAttributes<HTMLAnchorElement>, "role"> {
  readonly job: Parameters<typeof linkToJob>[0];
}

/** A link to a job's page. A hidden job has no page, so it is rendered in the same style but without an href. */
export function JobLink({ job, ...attributes }: Props) {
  const href = linkToJob(job);
  // An aria-label is only allowed on an actual link.
  return href === undefined ? <a {...attributes} aria-label={undefined} /> : <a {...attributes} href={href} />;
}
