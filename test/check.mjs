/**
 * Implements `npm run check`, which checks types, formatting, lint rules, import rules and dead code without running
 * tests.
 */
import { runChecks } from "./setup/checks.mjs";

await runChecks(({ name, ok, output }) => {
  process.stdout.write(ok ? `ok    ${name}\n` : `FAIL  ${name}\n${output}\n`);
  if (!ok) process.exitCode = 1;
});
