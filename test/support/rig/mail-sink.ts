/** An SMTP server inside a namespace that records the emails it receives. */
import { join } from "node:path";
import { type RunningProcess, startProcess } from "./process.js";

const SINK = join(import.meta.dirname, "smtp-sink.mjs");

export interface Mail {
  readonly from: string;
  readonly to: readonly string[];
  /** The message text, with quoted-printable ASCII escapes decoded. */
  readonly text: string;
}

export interface MailSink extends RunningProcess {
  mails(): Mail[];
}

/** Starts the SMTP server on a port inside the namespace. */
export function startMailSink(namespace: string, port: number): MailSink {
  const running = startProcess(process.execPath, [SINK, String(port)], { namespace });
  const mails = () =>
    running
      .stdout()
      .split("\n")
      .filter((line) => line.includes('"text"'))
      .map((line): Mail => JSON.parse(line))
      .map((mail) => ({ ...mail, text: mail.text.replaceAll("=\r\n", "").replaceAll("=3D", "=") }));
  return { ...running, mails };
}
