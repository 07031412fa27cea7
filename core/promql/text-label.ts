/** The label that holds the value of a text metric. The sample value is 1 for as long as the metric has that text. */
export const TEXT_LABEL = "value";
