/** Label with the value of a text metric; the series is 1 while the text is current. */
export const TEXT_LABEL = "value";
