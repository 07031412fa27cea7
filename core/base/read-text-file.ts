import { constants } from "node:fs";
import { open } from "node:fs/promises";

/**
 * Reads a small third-party file.
 * @throws if the file cannot be read, exceeds bytesMax, or is not a regular file (a FIFO would block forever)
 */
export async function readTextFile(path: string, bytesMax: number): Promise<string> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stat = await file.stat();
    if (!stat.isFile()) throw new Error(`${path} is not a regular file`);
    if (stat.size > bytesMax) throw new Error(`${path} has ${stat.size} bytes, expected at most ${bytesMax}`);
    return await file.readFile("utf8");
  } finally {
    await file.close();
  }
}
