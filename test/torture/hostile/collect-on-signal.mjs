/**
 * Preloaded into the processes under attack. SIGUSR2 triggers a garbage collection, so that only live memory is
 * measured. The collection is requested through the inspector because, unlike V8's gc(), the inspector returns free
 * pages to the system. Worker threads have their own heaps and do not receive signals, so they collect garbage
 * periodically. Without these periodic collections, garbage in the store threads looked like 17 MB of growth.
 */
import { Session } from "node:inspector";
import { isMainThread } from "node:worker_threads";

const WORKER_GC_INTERVAL_MS = 10_000;

const session = new Session();
session.connect();
const collect = () => session.post("HeapProfiler.collectGarbage");
if (isMainThread) process.on("SIGUSR2", collect);
else setInterval(collect, WORKER_GC_INTERVAL_MS).unref();
