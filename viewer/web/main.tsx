import "./styles/tokens.css";
import "./styles/base.css";
import "./styles/frame.css";
import "./styles/time.css";
import { render } from "preact";
import { App } from "./app.jsx";
import { startClock } from "./data/clock.js";
import { startLive } from "./data/live.js";
import { startRouter } from "./frame/address.js";
import { startKeyboardShortcuts } from "./frame/keys.js";
import { startAutoReload } from "./frame/reload.js";

startRouter();
startClock();
startLive();
startKeyboardShortcuts();
startAutoReload();
const root = document.getElementById("app");
if (root !== null) render(<App />, root);
