/** Paths of web pages for links. */

/** The overview of only this cluster. */
export function clusterPath(cluster: string): string {
  return `/?cluster=${encodeURIComponent(cluster)}`;
}

/** The list of alerts, with the history of this incident expanded. */
export function incidentPath(incident: string): string {
  return `/alerts?id=${encodeURIComponent(incident)}`;
}

export function hostPath(cluster: string, host: string): string {
  return `/host/${encodeURIComponent(cluster)}/${encodeURIComponent(host)}`;
}

/** @param cluster "" if unknown @param run see runName; a job's id alone means its newest run */
export function jobPath(cluster: string, run: string): string {
  const parts = cluster === "" ? [run] : [cluster, run];
  return `/job/${parts.map(encodeURIComponent).join("/").replaceAll("%40", "@")}`;
}
