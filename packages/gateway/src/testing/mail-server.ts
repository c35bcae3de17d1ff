import type { AddressInfo } from "node:net";
import { SMTPServer, type SMTPServerOptions } from "smtp-server";

/** An e-mail as the server received it. */
export interface ReceivedMail {
  readonly from: string;
  readonly to: readonly string[];
  /** Headers and body. */
  readonly text: string;
  readonly isEncrypted: boolean;
  /** The name that the client sent with EHLO. */
  readonly clientName: string;
  /** The SMTP user name, or empty if the client did not authenticate. */
  readonly user: string;
}

/** A real mail server on a free port. */
export interface MailServer {
  readonly port: number;
  readonly mails: readonly ReceivedMail[];
  /** Status codes with which the next recipients are refused, in order. */
  readonly refusals: number[];
  stop(): Promise<void>;
}

/** Starts a server that accepts every message without TLS or authentication, unless the options say otherwise. */
export async function startMailServer(options: SMTPServerOptions = {}, host = "127.0.0.1"): Promise<MailServer> {
  const mails: ReceivedMail[] = [];
  const refusals: number[] = [];
  const server = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    logger: false,
    onRcptTo: (_address, _session, done) => {
      const responseCode = refusals.shift();
      done(responseCode === undefined ? null : Object.assign(new Error("Not now"), { responseCode }));
    },
    onData: (stream, session, done) => {
      const parts: Buffer[] = [];
      stream.on("data", (part: Buffer) => parts.push(part));
      stream.on("end", () => {
        const { mailFrom, rcptTo } = session.envelope;
        mails.push({
          from: mailFrom === false ? "" : mailFrom.address,
          to: rcptTo.map(({ address }) => address),
          text: Buffer.concat(parts).toString(),
          isEncrypted: session.secure,
          clientName: session.hostNameAppearsAs,
          user: String(session.user ?? ""),
        });
        done();
      });
    },
    ...options,
  });
  // Clients that don't trust the certificate end the connection, which the server reports as its own error.
  server.on("error", () => undefined);
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return {
    port: (server.server.address() as AddressInfo).port,
    mails,
    refusals,
    stop: () => new Promise((resolve) => server.close(resolve)),
  };
}
