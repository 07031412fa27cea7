/** Looks up a user's groups, which may grant a role. */
export interface Groups {
  /**
   * Returns the user's group names, or an empty list if the user is unknown on this machine.
   * @throws if the lookup fails
   */
  of(name: string): Promise<readonly string[]>;
}
