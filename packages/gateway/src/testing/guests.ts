import { must } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import type { Caller } from "../fs/caller.ts";
import type { Message, MessageTransport } from "../messages/messages.ts";
import { apiOf } from "./calls.ts";
import type { HttpGateway } from "./http-gateway.ts";

/** A mail server that keeps every message. Pass it to the gateway as `messageTransports.email`. */
export class Mailbox implements MessageTransport {
  readonly messages: Message[] = [];
  #arrived = Promise.withResolvers<void>();

  async send(message: Message): Promise<void> {
    this.messages.push(message);
    this.#arrived.resolve();
    this.#arrived = Promise.withResolvers();
  }

  close(): void {}

  /** Waits for a message to an address whose subject matches, and removes it. */
  async take(to: string, subject: RegExp): Promise<Message> {
    for (;;) {
      const position = this.messages.findIndex((one) => one.to === to && subject.test(one.subject));
      if (position >= 0) return must(this.messages.splice(position, 1)[0], "the message was found");
      await this.#arrived.promise;
    }
  }

  /** Waits for a sign-in code. */
  async takeCode(to: string): Promise<string> {
    return (await this.take(to, /sign-in code/)).subject.slice(0, 7);
  }
}

/** Invites a guest to an entry, on behalf of a caller who may share it. */
export function inviteGuest(edge: HttpGateway, inviter: Caller, share: { entryId: bigint; email: string; role: Role }) {
  const { entryId, email, role } = share;
  return apiOf(edge.gateway, inviter, edge.scope()).setShares({ entryId, guestEmails: [email], role });
}

/** Signs a guest in with the code that arrives in the mailbox. */
export async function signInGuest(edge: HttpGateway, mailbox: Mailbox, email: string) {
  const { guestSignIn } = edge.gateway;
  const origin = { email, ip: undefined, client: "" };
  const ticket = await guestSignIn.requestCode({ ...origin, keepSignedIn: false, language: "en" }, edge.scope());
  return guestSignIn.signIn({ ...origin, ticket, code: await mailbox.takeCode(email) }, edge.scope());
}
