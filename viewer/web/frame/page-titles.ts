/** Pages that need no parameters, by the first part of their path: for the window's title and for the search. */
export const PAGE_TITLES: Readonly<Record<string, string>> = {
  jobs: "Jobs",
  alerts: "Alerts",
  compare: "Compare",
  explore: "Explore",
  view: "Views",
  runbooks: "Runbooks",
  status: "Status of Grate",
  run: "Run a command",
  people: "People",
  "sign-in": "Sign in",
};
