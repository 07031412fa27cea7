/** Paths of web pages, for use in links. */

/** Returns the path of the overview, restricted to this cluster. */
export function clusterPath(cluster: string): string {
  return `/?cluster=${encodeURIComponent(cluster)}`;
}

/** Returns the path of the alert list, with the history of this incident expanded. */
export function incidentPath(incident: string): string {
  return `/alerts?id=${encodeURIComponent(incident)}`;
}

/** Returns the path of a host's page, with both names URL-encoded. */
export function hostPath(cluster: string, host: string): string {
  return `/host/${encodeURIComponent(cluster)}/${encodeURIComponent(host)}`;
}

/**
 * Returns the path of a job's page.
 * @param cluster "" if unknown
 * @param run the run name (see formatRunName); a plain job ID refers to the job's newest run
 */
export function jobPath(cluster: string, run: string): string {
  const parts = cluster === "" ? [run] : [cluster, run];
  return `/job/${parts.map(encodeURIComponent).join("/").replaceAll("%40", "@")}`;
}
