import { create } from "@bufbuild/protobuf";
import {
  AppPasswordSchema,
  SessionSchema,
  UserSchema,
  type AppPassword,
  type Session,
  type User,
} from "@holdfast/proto/master/v1/master";
import type { SessionRecord, UserRecord } from "../domain/accounts/users/state.ts";
import type { AppPasswordRecord } from "../domain/accounts/app-passwords/state.ts";
import { messageOf } from "@holdfast/proto/plain";

/** Converts an account to its message. The password hash is included only for signing in. */
export function userToWire(userId: number, user: UserRecord, options: { readonly withHash: boolean }): User {
  return create(UserSchema, {
    userId: BigInt(userId),
    email: user.email,
    passwordHash: options.withHash ? user.passwordHash : "",
    isAdmin: user.isAdmin,
    rootEntryId: BigInt(user.rootEntryId),
    phone: user.phone,
    channels: [...user.channels],
    isDisabled: user.isDisabled,
    createdAtMs: BigInt(user.createdAtMs),
    name: user.name,
    quotaBytes: BigInt(user.quotaBytes),
    entriesMax: BigInt(user.entriesMax),
    uploadsMax: BigInt(user.uploadsMax),
    isInvited: user.passwordHash === "",
  });
}

/** Converts a session to its message. `nowMs`: leader time. */
export function sessionToWire(tokenSha256: Uint8Array, session: SessionRecord, nowMs: number): Session {
  const isUsed = session.lastUsedAtMs > 0;
  return create(SessionSchema, {
    tokenSha256,
    userId: BigInt(session.userId),
    channel: session.channel,
    startedAtMs: BigInt(session.startedAtMs),
    expiresAtMs: BigInt(session.expiresAtMs),
    client: session.client,
    address: session.address,
    issuer: session.issuer,
    lastUsedAtMs: BigInt(isUsed ? session.lastUsedAtMs : session.startedAtMs),
    lastAddress: isUsed ? session.lastAddress : session.address,
    confirmedAgeMs: BigInt(Math.max(0, nowMs - (session.confirmedAtMs || session.startedAtMs))),
  });
}

/** Converts an app password to its message. */
export function appPasswordToWire(tokenSha256: Uint8Array, appPassword: AppPasswordRecord): AppPassword {
  return messageOf(AppPasswordSchema, { tokenSha256, ...appPassword });
}
