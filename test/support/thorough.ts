/** Whether long randomized tests run all their iterations. The torture scripts set THOROUGH=1. */
export const IS_THOROUGH = process.env["THOROUGH"] === "1";

/** Returns the number of iterations to run: `count` in a thorough run, and a fifth of it otherwise. */
export function scaleIterations(count: number): number {
  return IS_THOROUGH ? count : Math.ceil(count / 5);
}
