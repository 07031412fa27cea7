import { describeArchive } from "../contract/archive-contract.js";
import { MemoryArchive, type MemoryData } from "../support/memory-archive.js";

describeArchive("memory", async () => {
  const data: MemoryData = new Map();
  return {
    archive: new MemoryArchive(data),
    reopen: async () => new MemoryArchive(data),
    cleanup: async () => data.clear(),
  };
});
