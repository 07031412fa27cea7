/**
 * Runs a viewer in a separate process. The arguments are the collector's port and the directory of the pages. It sends
 * its port to the parent, and exits when the IPC channel closes.
 */
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { viewerSchema } from "../../../viewer/config.js";
import { Viewer } from "../../../viewer/viewer.js";

const [port, publicDir = ""] = process.argv.slice(2);
const config = viewerSchema.parse({ listen: "127.0.0.1:0", collector: `127.0.0.1:${port}` });
const viewer = new Viewer(config, { clock: systemClock, logger: silentLogger, publicDir });
await viewer.start();
process.send?.(viewer.address.port);
process.once("disconnect", () => void viewer.stop());
