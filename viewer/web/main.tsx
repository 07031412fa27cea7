import "./styles/tokens.css";
import "./styles/base.css";
import "./styles/frame.css";
import "./styles/time.css";
import { render } from "preact";
import { App } from "./app.jsx";
import { startClock } from "./data/clock.js";
import { startLive } from "./data/live.js";
import { startAddress } from "./frame/address.js";
import { startKeys } from "./frame/keys.js";
import { startReload } from "./frame/reload.js";

startAddress();
startClock();
startLive();
startKeys();
startReload();
const root = document.getElementById("app");
if (root !== null) render(<App />, root);
