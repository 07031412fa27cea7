/**
 * Titles of the pages that take no parameters, keyed by first path segment. Used for the window title and for search.
 */
export const PAGE_TITLES: Readonly<Record<string, string>> = {
  jobs: "Jobs",
  alerts: "Alerts",
  compare: "Compare",
  explore: "Explore",
  view: "Views",
  runbooks: "Runbooks",
  status: "Grate status",
  run: "Run a command",
  people: "People",
  "sign-in": "Sign in",
};
