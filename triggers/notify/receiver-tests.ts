import { hostname } from "node:os";
import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { setAndEvictOldest } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import type { NotifyTest } from "../../core/control-port/notify-test-response.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import type { TriggersConfig } from "../config.js";
import type { DutyRosters } from "../duty/duty-rosters.js";
import type { Notification } from "../state/incident.js";
import type { Notifier } from "./notifier.js";
import { type Delivery, NOTHING_SENT, type Undelivered } from "./receiver.js";

/** Maximum number of tests in progress. Further requests are rejected. */
export const RUNNING_TESTS_MAX = 4;
/** Number of tests whose results can still be read. The oldest is forgotten first. */
const TESTS_KEPT_MAX = 50;
/** Maximum number of steps per test. An SMTP dialogue with 50 recipients fits; further steps are omitted. */
const STEPS_MAX = 300;
const STEP_LENGTH_MAX = 500;

const requestSchema = z.strictObject({ receiver: z.string().min(1).max(200) });

export interface ReceiverTestsOptions {
  readonly config: Pick<TriggersConfig, "receivers" | "job-owners">;
  readonly notifier: Pick<Notifier, "sendTest">;
  readonly duty: Pick<DutyRosters, "resolveReceiver" | "messages">;
  readonly clock: Clock;
}

/**
 * Runs `grate notify-test` inside the collector, so that it has the user, sandbox and configuration of a real alert. A
 * delivery can take minutes, so clients start a test and then poll its progress.
 */
export class ReceiverTests {
  readonly #options: ReceiverTestsOptions;
  readonly #tests = new Map<string, NotifyTest>();

  constructor(options: ReceiverTestsOptions) {
    this.#options = options;
  }

  /**
   * Starts a test, unless the request has already started one.
   * @param configWarnings how the configuration on disk differs from the one in use
   * @throws Rejection if the receiver is unknown, or too many tests are running
   */
  start(body: unknown, by: string, id: string, configWarnings: readonly string[]): NotifyTest {
    const { receiver } = parseBody(requestSchema, body);
    const { receivers, "job-owners": owners } = this.#options.config;
    const known = this.#tests.get(id);
    if (known !== undefined) return known;
    if (!Object.hasOwn(receivers, receiver)) {
      const names = Object.keys(receivers).join(", ") || "none";
      const problem = `the running collector has no receiver ${printableName(receiver)}, expected one of: ${names}`;
      throw new Rejection("invalid", [problem, ...configWarnings].join("; "));
    }
    if ([...this.#tests.values()].filter(({ isFinished }) => !isFinished).length >= RUNNING_TESTS_MAX) {
      throw new Rejection("excessive", `${RUNNING_TESTS_MAX} tests are already running; try again later`);
    }
    const caveats = [...configWarnings];
    if (owners?.copy === receiver)
      caveats.push("job owners are emailed the same way, but their addresses were not tested");
    const test: NotifyTest = { id, steps: [], results: [], caveats, isFinished: false };
    setAndEvictOldest(this.#tests, id, test, TESTS_KEPT_MAX);
    void this.#run(test, receiver, by).finally(() => {
      test.isFinished = true;
    });
    return test;
  }

  /**
   * Returns the progress of a test.
   * @throws Rejection if the test is unknown
   */
  get(id: string): NotifyTest {
    const test = this.#tests.get(id);
    if (test !== undefined) return test;
    throw new Rejection(
      "conflict",
      "the result is unknown, because the collector was reloaded or restarted; try again",
    );
  }

  async #run({ steps, results, caveats }: NotifyTest, name: string, by: string): Promise<void> {
    const { config, notifier, duty, clock } = this.#options;
    const startMs = clock.monotonicMs();
    const onStep = (step: string) => {
      const text = steps.length === STEPS_MAX ? "further steps are not shown" : printable(step, STEP_LENGTH_MAX);
      if (steps.length <= STEPS_MAX) steps.push({ elapsedMs: Math.round(clock.monotonicMs() - startMs), text });
    };
    const receivers = duty.resolveReceiver(name, clock.nowMs());
    if (config.receivers[name]?.type === "duty") {
      onStep(`on duty for ${name}: ${receivers.join(", ") || "nobody"}`);
      caveats.push(...duty.messages(), `only those on duty now were tested; test the other members of ${name} by name`);
    }
    for (const receiver of receivers) {
      const delivery = await notifier.sendTest(createTestNotification(receiver, by, clock.nowMs()), onStep);
      results.push(...listResults(receiver, delivery));
    }
  }
}

function listResults(receiver: string, delivery: Delivery): NotifyTest["results"] {
  const list = (outcome: NotifyTest["results"][number]["outcome"], entries: readonly Undelivered[]) =>
    entries.map(({ recipient, reason }) => ({ receiver, recipient, outcome, reason }));
  if (delivery === NOTHING_SENT) {
    return list("skipped", [
      { recipient: receiver, reason: "the template produced no text for the test notification" },
    ]);
  }
  const accepted = delivery.delivered.map((recipient) => ({ recipient, reason: "" }));
  return [...list("accepted", accepted), ...list("rejected", delivery.rejected), ...list("failed", delivery.deferred)];
}

function createTestNotification(receiver: string, by: string, nowMs: number): Notification {
  const id = `test-${nowMs.toString(36)}-${receiver}`;
  const letter = {
    subject: `[grate] Test notification for receiver ${receiver}`,
    body:
      `This is a test from Grate, the cluster monitoring system on ${hostname()}. No action is needed.\n\n` +
      `It was requested by ${printableName(by)}. Alerts for "${receiver}" will reach you the same way.\n`,
  };
  return { id, thread: id, receiver, createdMs: nowMs, reports: [], letter, unrecorded: false };
}
