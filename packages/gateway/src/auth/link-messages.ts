import type { Message } from "../messages/messages.ts";

type LinkMessage = Pick<Message, "channel" | "subject" | "text">;

/** Returns the token of the link in one of these messages, or undefined for any other text. */
export function linkTokenIn(text: string): string | undefined {
  return /\/(?:invite|reset)#([\w-]{43})\n\nThe link works once/.exec(text)?.[1];
}

/** The e-mail to somebody who was invited. */
export function invitationMessage(invitation: {
  /** The invited person's name, which can be empty. */
  readonly name: string;
  readonly invitedBy: string;
  readonly link: string;
}): LinkMessage {
  const { name, invitedBy, link } = invitation;
  return {
    channel: "email",
    subject: "Your place for files",
    text: `Hello${name === "" ? "" : ` ${name}`},

${invitedBy} made you a place for your files. Choose a password, and it is yours:

${link}

The link works once, for a week. If you do not know ${invitedBy}, there is nothing to do.
`,
  };
}

/** The e-mail to somebody who forgot the password. */
export function passwordLinkMessage(link: string): LinkMessage {
  return {
    channel: "email",
    subject: "A new password",
    text: `Somebody, probably you, forgot the password for your files. Choose a new one here:

${link}

The link works once, for an hour. If it was not you, there is nothing to do: your password stays as it is.
`,
  };
}
