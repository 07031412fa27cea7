/**
 * Creates a proxy that forwards all method calls to one function, for example to run them in another thread.
 * @param methods the names of all methods that will be called
 */
export function createForwardingProxy<T>(
  methods: readonly (keyof T & string)[],
  call: (method: string, args: readonly unknown[]) => Promise<unknown>,
): T {
  return Object.fromEntries(methods.map((method) => [method, (...args: unknown[]) => call(method, args)])) as T;
}

/**
 * Calls a method by name.
 * @returns its result, or undefined if the object has no such method
 */
export async function callMethod(object: object, method: string, args: readonly unknown[]): Promise<unknown> {
  return (object as Readonly<Record<string, ((...args: readonly unknown[]) => unknown) | undefined>>)[method]?.(
    ...args,
  );
}
