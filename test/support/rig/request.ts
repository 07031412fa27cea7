/** Sends requests to servers inside a namespace. */
import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";

const ASKER = resolve(import.meta.dirname, "requester.mjs");

/** By namespace. A new process for each request would cost more than everything that is tested. */
const askers = new Map<string, Asker>();

interface Asker {
  readonly child: ChildProcess;
  readonly waiting: Map<number, { resolve(value: unknown): void; reject(error: Error): void }>;
}

/** Connects, sends the line if there is one, and returns everything that it receives. */
export async function ask(namespace: string, host: string, port: number, line?: string): Promise<string> {
  return answerTo<string>(namespace, `asking ${host}:${port} ${line ?? ""}`, { host, port, line });
}

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

/** GET of a URL inside the namespace, with a bearer token if there is one. */
export async function get(namespace: string, url: string, token?: string): Promise<HttpAnswer> {
  return answerTo<HttpAnswer>(namespace, `GET ${url}`, { url, token });
}

/** Ends the process that sends requests inside the namespace; the next request starts a new one. */
export async function stopAsking(namespace: string): Promise<void> {
  const child = askers.get(namespace)?.child;
  if (child === undefined) return;
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await ended;
}

let questions = 0;

function answerTo<T>(namespace: string, what: string, question: object): Promise<T> {
  const { child, waiting } = askers.get(namespace) ?? startAsker(namespace);
  const id = questions++;
  return new Promise<T>((resolve, reject) => {
    const failed = (error: Error) => reject(new Error(`${what}: ${error.message}`));
    waiting.set(id, { resolve: resolve as (value: unknown) => void, reject: failed });
    child.send({ id, question });
  });
}

function startAsker(namespace: string): Asker {
  const child = spawn("ip", ["netns", "exec", namespace, process.execPath, ASKER], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  const asker: Asker = { child, waiting: new Map() };
  askers.set(namespace, asker);
  child.on("message", ({ id, value, error }: { id: number; value: unknown; error?: string }) => {
    const question = asker.waiting.get(id);
    asker.waiting.delete(id);
    if (error === undefined) question?.resolve(value);
    else question?.reject(new Error(error));
  });
  child.once("exit", () => {
    askers.delete(namespace);
    for (const { reject } of asker.waiting.values()) reject(new Error("the process that asks has ended"));
  });
  // The child must not keep this process running.
  child.unref();
  child.channel?.unref();
  return asker;
}
