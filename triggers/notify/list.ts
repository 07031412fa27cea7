/** Registry of receiver types. To add a type, create a directory next to email/ and add a line to each table here. */
import type { z } from "zod";
import { type Clock, systemClock } from "../../core/base/clock.js";
import { alertmanagerSchema, createAlertmanagerReceiver } from "./alertmanager/receiver.js";
import { withCustomText } from "./custom-text/fill-text.js";
import { emailSchema } from "./email/config.js";
import { createEmailReceiver } from "./email/receiver.js";
import { createMatrixReceiver, matrixSchema } from "./matrix/receiver.js";
import { createMattermostReceiver, mattermostSchema } from "./mattermost/receiver.js";
import { createProgramReceiver, programSchema } from "./program/receiver.js";
import { type Receiver, type ReceiverContext, splitByIncident } from "./receiver.js";
import { createSendmailReceiver, sendmailSchema } from "./sendmail/receiver.js";
import { createSlackReceiver, slackSchema } from "./slack/receiver.js";
import { createSyslogReceiver, syslogSchema } from "./syslog/receiver.js";
import { createWebhookReceiver, webhookSchema } from "./webhook/receiver.js";

/** The schemas of all receiver types, discriminated by `type`. */
export const RECEIVER_SCHEMAS = [
  emailSchema,
  sendmailSchema,
  webhookSchema,
  alertmanagerSchema,
  slackSchema,
  mattermostSchema,
  matrixSchema,
  syslogSchema,
  programSchema,
] as const;

export type ReceiverConfig = z.output<(typeof RECEIVER_SCHEMAS)[number]>;

type ReceiverTypes = {
  readonly [Type in ReceiverConfig["type"]]: (
    config: Extract<ReceiverConfig, { type: Type }>,
    context: ReceiverContext,
  ) => Receiver;
};

const RECEIVER_TYPES: ReceiverTypes = {
  email: createEmailReceiver,
  sendmail: createSendmailReceiver,
  webhook: createWebhookReceiver,
  alertmanager: createAlertmanagerReceiver,
  slack: createSlackReceiver,
  mattermost: createMattermostReceiver,
  matrix: createMatrixReceiver,
  syslog: createSyslogReceiver,
  program: createProgramReceiver,
};

/** Whether the receiver is a machine that gets every start and end of an alert at once. */
export function isUnpaced({ type, pacing }: { readonly type: string; readonly pacing?: boolean }): boolean {
  return type === "alertmanager" || pacing === false;
}

/**
 * Creates a receiver of the configured type and applies any custom templates.
 * @param baseContext the receiver context; its clock defaults to the system clock
 */
export function createReceiver(
  config: ReceiverConfig,
  baseContext: Omit<ReceiverContext, "clock"> & { readonly clock?: Clock },
): Receiver {
  const context: ReceiverContext = { clock: systemClock, ...baseContext };
  // The compiler cannot infer that config.type selects the matching factory.
  const create = RECEIVER_TYPES[config.type] as (config: ReceiverConfig, context: ReceiverContext) => Receiver;
  const plain = { ...create(config, context), isUnpaced: isUnpaced(config) };
  // A webhook's template defines the entire request body, so it is not applied as custom text.
  const customText = "template" in config && config.type !== "webhook" ? config.template : undefined;
  const receiver = customText === undefined ? plain : withCustomText(plain, customText, context);
  return receiver.isPerIncident ? splitByIncident(receiver, context) : receiver;
}
