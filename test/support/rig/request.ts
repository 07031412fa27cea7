/** Sends requests to servers inside a namespace. */
import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";

const REQUESTER_SCRIPT = resolve(import.meta.dirname, "requester.mjs");

/**
 * One requester process per namespace. Starting a process for each request would cost more than the code under test.
 */
const requesters = new Map<string, Requester>();

interface Requester {
  readonly child: ChildProcess;
  readonly waiting: Map<number, { resolve(value: unknown): void; reject(error: Error): void }>;
}

/** Connects, sends `line` if given, and returns all data received. */
export async function sendRequestIn(namespace: string, host: string, port: number, line?: string): Promise<string> {
  return dispatch<string>(namespace, `request to ${host}:${port} ${line ?? ""}`, { host, port, line });
}

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

/** Sends a GET request inside the namespace, with a bearer token if one is given. */
export async function get(namespace: string, url: string, token?: string, socketPath?: string): Promise<HttpResponse> {
  return dispatch<HttpResponse>(namespace, `GET ${url}`, { url, token, socketPath });
}

/** Kills the namespace's requester process. The next request starts a new one. */
export async function stopRequester(namespace: string): Promise<void> {
  const child = requesters.get(namespace)?.child;
  if (child === undefined) return;
  const exited = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await exited;
}

let nextId = 0;

function dispatch<T>(namespace: string, description: string, request: object): Promise<T> {
  const { child, waiting } = requesters.get(namespace) ?? startRequester(namespace);
  const id = nextId++;
  return new Promise<T>((resolve, reject) => {
    const fail = (error: Error) => reject(new Error(`${description}: ${error.message}`));
    waiting.set(id, { resolve: resolve as (value: unknown) => void, reject: fail });
    child.send({ id, request });
  });
}

function startRequester(namespace: string): Requester {
  const child = spawn("ip", ["netns", "exec", namespace, process.execPath, REQUESTER_SCRIPT], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  const requester: Requester = { child, waiting: new Map() };
  requesters.set(namespace, requester);
  child.on("message", ({ id, value, error }: { id: number; value: unknown; error?: string }) => {
    const pending = requester.waiting.get(id);
    requester.waiting.delete(id);
    if (error === undefined) pending?.resolve(value);
    else pending?.reject(new Error(error));
  });
  child.once("exit", () => {
    requesters.delete(namespace);
    for (const { reject } of requester.waiting.values()) reject(new Error("the requester process has exited"));
  });
  // The child must not keep this process alive.
  child.unref();
  child.channel?.unref();
  return requester;
}
