/** The dependencies shared by all routes. */
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import type { LinkTemplates } from "../../core/model/alerts/links.js";
import type { CollectorClient } from "../client/client.js";
import type { CurrentState } from "../client/current-state.js";
import type { Hub } from "./hub.js";
import type { RequestLimiter } from "./request-limiter.js";
import type { Visitors } from "./visitors.js";

export interface RouteContext {
  readonly current: CurrentState;
  readonly client: CollectorClient;
  /** Limiter for requests whose responses may be large. It is shared by all routes. */
  readonly limiter: RequestLimiter;
  /** Separate limiter for alert requests, so that they are not queued behind charts. */
  readonly alertLimiter: RequestLimiter;
  readonly visitors: Visitors;
  readonly hub: Hub;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The viewer's own version; absent if unknown. */
  readonly version?: string | undefined;
  /** Links to other systems, as configured. */
  readonly links?: LinkTemplates | undefined;
  readonly infra?: readonly string[] | undefined;
  /** If set, pages do not show who is using a host. */
  readonly hidesProcesses?: boolean;
  /** Called after each user-initiated change, so that pages can show it immediately. */
  readonly onChange?: () => void;
  /** Monotonic time at which the viewer started. */
  readonly startedAtMs: number;
  /** Signal that aborts requests to the collector when the viewer shuts down. */
  readonly stopping: AbortSignal;
}
