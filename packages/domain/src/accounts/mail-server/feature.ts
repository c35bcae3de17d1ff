import { equalBytes } from "@holdfast/base";
import { GetMailServerResponseSchema } from "@holdfast/proto/master/v1/mail";
import { messageOf } from "@holdfast/proto/plain";
import { audited } from "../../kernel/audit.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { clusterChange, defineCommand, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { alertChannelsChanged } from "../../kernel/feed-change.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import {
  accessEpochField,
  currentEpoch,
  isCopy,
  isOutboundSuspended,
  isSuspended,
  type Credential,
} from "../../kernel/suspension.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { blob, flag, later, record, text, uint } from "../../store/value-codec.ts";

type MailServer = Omit<EventOf<"mailServerSet">, "kind">;

/** The mail server. The table has one row, or none if no administrator has configured a server. */
export const mailServerTable = defineTable({
  name: "mailServer",
  tag: 0xb8,
  keyParts: [],
  value: record<MailServer & Credential>({
    host: text,
    port: uint,
    user: text,
    sender: text,
    encryptedPassword: blob,
    accessEpoch: accessEpochField,
    isImplicitTls: later(flag),
  }),
});

/**
 * Returns the mail server's settings, unless they are missing or suspended. They can be suspended because a restore
 * might bring back a compromised server, which would then receive the password reset links of administrators.
 */
function usableMailServer(tables: TableReader): MailServer | undefined {
  const stored = tables.get(mailServerTable, []);
  if (stored === undefined || isSuspended(tables, stored)) return undefined;
  const { accessEpoch: _accessEpoch, ...server } = stored;
  return server;
}

function isServerSuspended(tables: TableReader): boolean {
  return isOutboundSuspended(tables, tables.get(mailServerTable, []) ?? {});
}

const portMax = 65_535;
const textLengthMax = 320;
const encryptedBytesMax = 4096;
/** Matches a host name, an IPv4 address or an IPv6 address. */
const hostPattern = /^(?:[\w.-]+|[\da-f.]*:[\da-f.]*:[\da-f:.]*)$/i;
/** Matches "files@example.org" and "Holdfast <files@example.org>". */
const senderPattern = /^(?:[^\s@<>]+@[^\s@<>]+|[^<>]*<[^\s@<>]+@[^\s@<>]+>)$/;

/** Stores or removes the mail server. Errors: `invalidArgument`. */
function decideSetMailServer(tables: TableReader, command: CommandOf<"setMailServer">): DecideResult {
  const { server, formerEncryptedPassword } = command;
  if (server === undefined)
    return tables.get(mailServerTable, []) === undefined ? unchanged : decided({ kind: "mailServerRemoved" });
  if (formerEncryptedPassword !== undefined) {
    // Storing a suspended server again would resume it.
    const stored = isServerSuspended(tables) ? undefined : usableMailServer(tables);
    // Re-encryption must not undo a change that an administrator has made in the meantime.
    if (stored === undefined || !equalBytes(stored.encryptedPassword, formerEncryptedPassword)) return unchanged;
    return decideStore({ ...stored, encryptedPassword: server.encryptedPassword });
  }
  return decideStore(server);
}

function decideStore({ host, port, user, sender, encryptedPassword, isImplicitTls }: MailServer): DecideResult {
  if (![host, user, sender].every(isShortLine))
    return invalid(`The server, user name and sender must each be one line of at most ${textLengthMax} characters.`);
  if (!hostPattern.test(host))
    return invalid("Enter the server as a host name without a port, such as mail.example.org.");
  if (port < 1 || port > portMax) return invalid(`The port must be a number from 1 to ${portMax}.`);
  if (!senderPattern.test(sender)) return invalid("The sender must be an e-mail address, such as files@example.org.");
  if (encryptedPassword.length > encryptedBytesMax) return invalid("The password is too long.");
  return decided({ kind: "mailServerSet", host, port, user, sender, encryptedPassword, isImplicitTls });
}

function isShortLine(line: string): boolean {
  return line.length <= textLengthMax && line.isWellFormed() && !/\p{Cc}/u.test(line);
}

/** The stored mail server settings. A gateway uses them for e-mail unless it was started with its own mail settings. */
export const mailServerFeature = [
  defineCommand("setMailServer", {
    onFullDisk: "allow",
    // The encrypted password is not part of the request's identity, because its bytes differ when the request is
    // retried.
    identify: ({ server }) => [server?.host, server?.port, server?.user, server?.sender, server?.isImplicitTls],
    access: permittedByGateway,
    decide: decideSetMailServer,
  }),

  defineEvent("mailServerSet", {
    ...unannounced,
    audit: audited("setting.changed", { what: "mail_server", details: ["host"] }),
    evolve: (tables, { kind: _kind, ...server }) =>
      tables.set(mailServerTable, [], { ...server, accessEpoch: currentEpoch(tables) }),
    describe: ({ host, port, sender }) => `Mail server set to ${host}:${port}, with the sender ${sender}`,
    changes: alertChannelsChanged,
    timeline: clusterChange,
  }),
  defineEvent("mailServerRemoved", {
    ...unannounced,
    audit: audited("setting.changed", { what: "mail_server_removed" }),
    evolve: (tables) => tables.delete(mailServerTable, []),
    describe: () => "Mail server removed",
    changes: alertChannelsChanged,
    timeline: clusterChange,
  }),

  defineQuery("getMailServer", {
    access: permittedByGateway,
    answer: (tables) =>
      messageOf(GetMailServerResponseSchema, {
        server: usableMailServer(tables),
        isCopy: isCopy(tables),
        isSuspended: isServerSuspended(tables),
      }),
    files: "none",
  }),
];
