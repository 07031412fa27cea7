/** Returns the environment for a command under test, without the user's own state directory and terminal settings. */
export function createTestEnvironment(env: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  const { STATE_DIRECTORY: _, XDG_STATE_HOME: __, NO_COLOR: ___, COLUMNS: ____, ...rest } = process.env;
  return { ...rest, ...env };
}
