import type { Alerts, AlertsRequest } from "../../core/wire/query-port/index.js";
import type { AlertsPort } from "./ports.js";

/** Reads the alerts, everything that is listed with them, and the requested events. The result is not public. */
export async function readAlerts(port: AlertsPort, request: Omit<AlertsRequest, "verb">): Promise<Alerts> {
  const events = request.events > 0 ? await port.events(request.events, request.before) : [];
  return { alerts: port.alerts(), incidents: port.incidents(), silences: port.silences(), notes: port.notes(), events };
}
