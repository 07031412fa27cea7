/** The protocol that the viewer and the CLI commands use to communicate with the collector. */
export type { Changes, ChangesDocument, ClusterChanges, ClusterDelta } from "./changes.js";
export { readChanges } from "./changes-reader.js";
export { writeChanges } from "./changes-writer.js";
export { differenceResponse } from "./difference-response.js";
export { DTD } from "./dtd.js";
export { type ErrorCode, type ExpressionProblem, ProtocolError, RejectedError } from "./errors.js";
export type { DocumentFacts } from "./facts.js";
export {
  type History,
  type HistoryData,
  readHistory,
  writeHistory,
} from "./history.js";
export { writeError } from "./json-response.js";
export * from "./json-responses.js";
export { type PickedHost, pickResponse } from "./pick-response.js";
export { type QueryResult, RESULT_VALUES_MAX, readQuery, writeQuery } from "./query.js";
export * from "./request.js";
export { readSeriesNames, writeSeriesNames } from "./series.js";
export type { SummariesChanges } from "./summaries.js";
