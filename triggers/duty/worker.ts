/** Parses one calendar in a worker thread. */
import { parentPort, workerData } from "node:worker_threads";
import { readShifts } from "./shifts.js";

parentPort?.postMessage(await readShifts(...(workerData as Parameters<typeof readShifts>)));
