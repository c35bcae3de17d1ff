import { create } from "@bufbuild/protobuf";
import { HoldfastError, isContactChannel, isPhoneNumber, must } from "@holdfast/base";
import {
  CreateUserSchema,
  GetClusterStatusRequestSchema,
  ListEventsRequestSchema,
  type GetClusterStatusResponse,
  type ListEventsRequest,
  type LoggedEvent,
} from "@holdfast/proto/master/v1/master";
import type { KeptMessage } from "@holdfast/proto/drive/v1/drive";
import { GetOverviewRequestSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import type { Clock } from "@holdfast/runtime";
import type { PasswordHasher } from "../auth/password-hasher.ts";
import { normalisedEmail } from "../auth/policy.ts";
import { requireEmail, requirePassword } from "../auth/credentials.ts";
import { onBehalfOf } from "../drive/actor.ts";
import type { Caller, Masters, RequestScope } from "../drive/ports.ts";
import type { Messages } from "../messages/messages.ts";
import { channelOf } from "../messages/policy.ts";
import type { Outbox } from "./outbox.ts";
import { requireAdmin } from "./require-admin.ts";
import type { StatusFeed } from "./status-feed.ts";

export interface NewAccount {
  readonly email: string;
  readonly password: string;
  readonly isAdmin: boolean;
  readonly phone: string;
  readonly channels: readonly string[];
  /** If the account exists, replace its password and flags. */
  readonly isForced: boolean;
}

/** Operations for administrators. Other users get `denied`. */
export interface Admin {
  /** Errors: denied, unavailable. */
  getStatus(caller: Caller, scope: RequestScope): Promise<GetClusterStatusResponse>;
  /** Errors: denied, unavailable. */
  getOverview(caller: Caller, scope: RequestScope): Promise<GetOverviewResponse>;
  /** Yields the status now, then every second and after changes. Errors: denied, tooBusy, unavailable. */
  watchStatus(caller: Caller, scope: RequestScope): AsyncIterable<GetClusterStatusResponse>;
  /** Streams a backup that is encrypted for a public key of age. Errors: denied, invalidArgument, unavailable. */
  backup(caller: Caller, recipient: string, scope: RequestScope): AsyncIterable<Uint8Array>;
  /** Newest first. Errors: denied. */
  listEvents(
    caller: Caller,
    page: Omit<ListEventsRequest, "$typeName" | "$unknown">,
    scope: RequestScope,
  ): Promise<readonly LoggedEvent[]>;
  /** Returns the account's id. Errors: denied, nameTaken, invalidArgument, precondition, tooBusy. */
  createUser(caller: Caller, account: NewAccount, scope: RequestScope): Promise<bigint>;
  /** Messages that could not leave the cluster, newest first. Errors: denied, precondition, unavailable. */
  listOutbox(caller: Caller, scope: RequestScope): Promise<readonly KeptMessage[]>;
  /**
   * Sends a message to an e-mail address or a telephone number, and waits until it was taken. "kept": no transport is
   * set for it, so it is in the outbox. Errors: denied,
   * invalidArgument, precondition, unavailable.
   */
  sendTestMessage(caller: Caller, address: string): Promise<"sent" | "kept">;
}

export interface AdminParts {
  readonly masters: Masters;
  readonly hasher: PasswordHasher;
  readonly statusFeed: StatusFeed;
  readonly messages: Messages;
  readonly outbox: Outbox;
  readonly clock: Clock;
}

const testMessageLifetimeMs = 10 * 60 * 1000;

/** Implements `Admin` with the masters' services. */
export function createAdmin({ masters, hasher, statusFeed, messages, outbox, clock }: AdminParts): Admin {
  return {
    async getStatus(caller, scope) {
      requireAdmin(caller);
      return masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope);
    },

    async getOverview(caller, scope) {
      requireAdmin(caller);
      return masters.overview.getOverview(create(GetOverviewRequestSchema), scope);
    },

    async *watchStatus(caller, scope) {
      requireAdmin(caller);
      yield* statusFeed.watch(scope.signal);
    },

    async *backup(caller, recipient, scope) {
      requireAdmin(caller);
      // A stream is not redirected to the leader, so an ordinary question finds it first.
      await masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope);
      yield* masters.backup(recipient, scope.signal);
    },

    async listEvents(caller, page, scope) {
      requireAdmin(caller);
      return (await masters.queries.listEvents(create(ListEventsRequestSchema, page), scope)).events;
    },

    async createUser(caller, account, scope) {
      requireAdmin(caller);
      requireEmail(account.email);
      requirePassword(account.password);
      requireContact(account);
      const { isAdmin, phone, isForced } = account;
      const email = normalisedEmail(account.email);
      // So that nobody loses the role by resetting the own password.
      if (isForced && !isAdmin && email === caller.email) {
        throw new HoldfastError(
          "precondition",
          "You would no longer be an administrator. Nothing was changed; add --admin to stay one.",
        );
      }
      const passwordHash = await hasher.hash(account.password);
      const value = create(CreateUserSchema, {
        email,
        passwordHash,
        isAdmin,
        phone,
        isForced,
        channels: [...account.channels],
      });
      const done = await masters.execute({ case: "createUser", value }, onBehalfOf(caller, scope));
      return must(done.outcome, "a created account has an outcome").userId;
    },

    async listOutbox(caller, scope) {
      requireAdmin(caller);
      return outbox.list(scope.signal);
    },

    async sendTestMessage(caller, address) {
      requireAdmin(caller);
      return sendTestMessage({ messages, clock }, caller, address);
    },
  };
}

function requireContact({ phone, channels }: NewAccount): void {
  if (phone !== "" && !isPhoneNumber(phone)) {
    throw new HoldfastError("invalidArgument", "A phone number looks like +4915112345678. Nothing was changed.");
  }
  if (!channels.every(isContactChannel))
    throw new HoldfastError("invalidArgument", "A channel is 'email' or 'sms'. Nothing was changed.");
}

function sendTestMessage(
  { messages, clock }: Pick<AdminParts, "messages" | "clock">,
  caller: Caller,
  address: string,
): Promise<"sent" | "kept"> {
  const to = address.trim();
  const channel = channelOf(to);
  if (channel === undefined) {
    throw new HoldfastError(
      "invalidArgument",
      `"${to}" is neither an e-mail address nor a telephone number such as +4915112345678. Nothing was sent.`,
    );
  }
  return messages.sendNow({
    channel,
    to,
    subject: "Test message from Holdfast",
    text: `This is a test message from Holdfast. ${caller.email} asked for it; there is nothing to do.`,
    expiresAtMs: clock.wallMs() + testMessageLifetimeMs,
  });
}
