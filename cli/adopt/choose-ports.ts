/** Chooses ports for a collector and a viewer that run alongside Ganglia. */

export interface GratePorts {
  readonly viewer: number;
  readonly dump: number;
  readonly query: number;
  readonly control: number;
}

/** The viewer's default port. */
const FIRST_PORT = 8660;
const PORT_COUNT = 4;

/** Returns the default ports or, if any of them is taken, the next group of four free ports. */
export function choosePorts(taken: ReadonlySet<number>): GratePorts {
  let viewer = FIRST_PORT;
  while (Array.from({ length: PORT_COUNT }, (_, i) => viewer + i).some((port) => taken.has(port))) viewer += 10;
  return { viewer, dump: viewer + 1, query: viewer + 2, control: viewer + 3 };
}

/** Checks whether these are Grate's default ports. */
export const areDefaultPorts = ({ viewer }: GratePorts) => viewer === FIRST_PORT;
