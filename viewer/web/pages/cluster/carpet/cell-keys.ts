import type { Layout } from "./layout.js";

/**
 * Handles keyboard navigation across the cells of all racks.
 * @param host the host's index in the cluster
 * @returns the index of the host to move to; undefined if the key is not a navigation key
 */
export function moveInBands(key: string, ctrl: boolean, host: number, layout: Layout): number | undefined {
  const { bands, columns } = layout;
  const bandIndex = bands.findIndex(({ hosts }) => hosts.includes(host));
  const bandHosts = bands[bandIndex]?.hosts ?? [];
  const index = bandHosts.indexOf(host);
  const all = bands.flatMap(({ hosts }) => hosts);
  switch (key) {
    case "ArrowLeft":
      return all[Math.max(0, all.indexOf(host) - 1)];
    case "ArrowRight":
      return all[Math.min(all.length - 1, all.indexOf(host) + 1)];
    case "ArrowUp": {
      if (index >= columns) return bandHosts[index - columns];
      const above = bands[bandIndex - 1]?.hosts;
      if (above === undefined) return host;
      const lastRow = Math.floor((above.length - 1) / columns) * columns;
      return above[Math.min(above.length - 1, lastRow + index)];
    }
    case "ArrowDown": {
      if (index + columns < bandHosts.length) return bandHosts[index + columns];
      // Moving from the last full row into a shorter row jumps to the end of that row, as in a text editor.
      if (Math.floor(index / columns) < Math.floor((bandHosts.length - 1) / columns)) return bandHosts.at(-1);
      const below = bands[bandIndex + 1]?.hosts;
      return below === undefined ? host : below[Math.min(below.length - 1, index % columns)];
    }
    case "Home":
      return ctrl ? all[0] : bandHosts[0];
    case "End":
      return ctrl ? all.at(-1) : bandHosts.at(-1);
    default:
      return undefined;
  }
}
