/** What all routes need. */
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import type { LinkTemplates } from "../../core/model/alerts/links.js";
import type { CollectorClient } from "../client/client.js";
import type { CurrentState } from "../client/current-state.js";
import type { Hub } from "./hub.js";
import type { Asker } from "./request-limiter.js";
import type { Visitors } from "./visitors.js";

export interface RouteContext {
  readonly current: CurrentState;
  readonly client: CollectorClient;
  /** For requests whose answers may be large; shared by all routes. */
  readonly asker: Asker;
  /** For requests about alerts, so that they do not wait for charts. */
  readonly alertAsker: Asker;
  readonly visitors: Visitors;
  readonly hub: Hub;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The viewer's own version; absent if unknown. */
  readonly version?: string | undefined;
  /** Links to other systems, as configured. */
  readonly links?: LinkTemplates | undefined;
  readonly infra?: readonly string[] | undefined;
  /** Pages do not show who is using a host. */
  readonly hidesProcesses?: boolean;
  /** Called after each change by people, so that pages show it at once. */
  readonly onChange?: () => void;
  /** monotonicMs at the start of the viewer. */
  readonly startedAtMs: number;
  /** Aborts requests to the collector when the viewer stops. */
  readonly stopping: AbortSignal;
}
