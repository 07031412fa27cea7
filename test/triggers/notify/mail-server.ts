import type { AddressInfo } from "node:net";
import { SMTPServer, type SMTPServerOptions } from "smtp-server";

export interface Mail {
  readonly from: string;
  readonly to: string[];
  readonly text: string;
  readonly secure: boolean;
  readonly user: string;
}

/** An SMTP server on a loopback port that records the emails it receives. */
export class MailServer {
  readonly mails: Mail[] = [];
  readonly #server: SMTPServer;
  port = 0;

  constructor(options: SMTPServerOptions = {}) {
    this.#server = new SMTPServer({
      authOptional: true,
      disabledCommands: ["STARTTLS"],
      onData: (stream, session, done) => {
        let text = "";
        stream.on("data", (chunk: Buffer) => {
          text += chunk.toString("latin1");
        });
        stream.on("end", () => {
          const { mailFrom, rcptTo } = session.envelope;
          this.mails.push({
            from: mailFrom === false ? "" : mailFrom.address,
            to: rcptTo.map(({ address }) => address),
            text,
            secure: session.secure,
            user: String(session.user ?? ""),
          });
          done();
        });
      },
      ...options,
    });
    this.#server.on("error", () => {});
  }

  async start(port = 0): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(port, "127.0.0.1", resolve));
    this.port = (this.#server.server.address() as AddressInfo).port;
    servers.push(this);
    return this;
  }

  stop(): Promise<void> {
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }
}

const servers: MailServer[] = [];

/** Stops all mail servers that tests have started. */
export async function stopMailServers(): Promise<void> {
  for (const server of servers.splice(0)) await server.stop();
}

/** Decodes quoted-printable text. */
export const decodeQuotedPrintable = (text: string) => text.replace(/=\r?\n/g, "").replaceAll("=3D", "=");
