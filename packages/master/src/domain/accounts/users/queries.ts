import { create } from "@bufbuild/protobuf";
import { asAccount, HoldfastError } from "@holdfast/base";
import {
  AppPasswordSchema,
  GetAppPasswordResponseSchema,
  ListAllS3KeysResponseSchema,
  ListAppPasswordsResponseSchema,
  type AppPassword,
  type GetAppPasswordRequest,
  type GetAppPasswordResponse,
  type ListAllS3KeysRequest,
  type ListAllS3KeysResponse,
  type ListAppPasswordsRequest,
  type ListAppPasswordsResponse,
} from "@holdfast/proto/master/v1/app_passwords";
import {
  GetAuthenticatorResponseSchema,
  GetSessionResponseSchema,
  GetSignInResponseSchema,
  ListPasskeysResponseSchema,
  ListSessionsResponseSchema,
  PasskeySchema,
  SessionSchema,
  type GetAuthenticatorRequest,
  type GetAuthenticatorResponse,
  type GetSessionRequest,
  type GetSessionResponse,
  type GetSignInRequest,
  type GetSignInResponse,
  type ListPasskeysRequest,
  type ListPasskeysResponse,
  type ListSessionsRequest,
  type ListSessionsResponse,
  type Session,
} from "@holdfast/proto/master/v1/sign_in";
import { AccountLimitsSchema } from "@holdfast/proto/master/v1/usage";
import {
  GetUserResponseSchema,
  IdentitySchema,
  ListUsersResponseSchema,
  UserActivitySchema,
  UserSchema,
  type GetUserRequest,
  type GetUserResponse,
  type ListUsersRequest,
  type ListUsersResponse,
  type User,
  type UserActivity,
} from "@holdfast/proto/master/v1/users";
import { messageOf } from "@holdfast/proto/plain";
import { usedBytes } from "../../files/changes/quota.ts";
import { viewOf } from "../../files/tree/access.ts";
import { limitsOf } from "../../files/tree/account-limits.ts";
import { ownerOfSuspendedShare } from "../../files/tree/held-shares.ts";
import { shownFormerPath } from "../../files/tree/shown.ts";
import { appPasswordTable, s3KeysSet, s3KeyTable, type AppPasswordRecord } from "../../kernel/app-passwords.ts";
import type { QueryContext } from "../../kernel/feature.ts";
import { profileName } from "../../kernel/groups.ts";
import { absent } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import { isSuspended } from "../../kernel/suspension.ts";
import { personOf, userByEmailTable, usersSet, usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedCount, orderedPage, orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, restOfTimeKey } from "../../store/time-key.ts";
import { appPasswordsOf } from "../app-passwords/decide.ts";
import { isFirstSyncFinal, isSyncPaused } from "../app-passwords/first-sync.ts";
import { authenticatorTable } from "../sign-in/authenticator.ts";
import { passkeyOf, passkeysOf } from "../sign-in/passkeys.ts";
import { signInTable } from "../sign-in/state.ts";
import { normaliseEmail } from "./checks.ts";
import { isInUse } from "./decide-people.ts";
import { sessionsOfUserMax } from "./decide-sessions.ts";
import { identitiesOf, userOfIdentity } from "./identities.ts";
import { linkOfUser, userOfLink } from "./links.ts";
import { sessionsSet, sessionTable, setupTable, type SessionRecord } from "./state.ts";

const listedUsersMax = 10_000;
const listedS3KeysMax = 500;
/** Accounts read before other work gets a turn. */
const sliceUsers = 500;

/** An account with its password hash. */
export function getUser(tables: TableReader, request: GetUserRequest, read: QueryContext): GetUserResponse {
  const userId = wantedUserId(tables, request, read);
  const user = personOf(tables, userId);
  if (user === undefined) throw absent("The account");
  return create(GetUserResponseSchema, {
    user: withAuthenticatorFlag(tables, userToWire(userId, user, { withHash: true })),
    index: read.index,
    identities: identitiesOf(tables, userId).map((identity) => create(IdentitySchema, identity)),
  });
}

function withAuthenticatorFlag(tables: TableReader, user: User): User {
  user.hasAuthenticator = tables.get(authenticatorTable, [Number(user.userId)]) !== undefined;
  return user;
}

function wantedUserId(tables: TableReader, request: GetUserRequest, read: QueryContext): number {
  const { email, linkTokenSha256: tokenSha256 } = request;
  if (tokenSha256.length > 0) return userOfLink(tables, { tokenSha256, atMs: read.nowMs }) ?? 0;
  if (request.identity !== undefined) return userOfIdentity(tables, request.identity) ?? 0;
  return email === "" ? requestInteger(request.userId, "user_id") : idOfEmail(tables, email);
}

function idOfEmail(tables: TableReader, email: string): number {
  if (email.includes("\0")) throw absent("The account");
  return tables.get(userByEmailTable, [normaliseEmail(email)])?.userId ?? 0;
}

/** All accounts, ordered by e-mail address. */
export function* listUsers(
  tables: TableReader,
  request: ListUsersRequest,
  read: QueryContext,
): Generator<undefined, ListUsersResponse, undefined> {
  const users: User[] = [];
  const activities: UserActivity[] = [];
  for (const key of orderedPage(tables, usersSet, { offset: 0, limit: listedUsersMax })) {
    const userId = idAtEnd(key);
    const user = tables.get(usersTable, [userId]);
    if (user === undefined) continue;
    const listed = withAuthenticatorFlag(tables, userToWire(userId, user, { withHash: false }));
    users.push({ ...listed, isInvited: !isInUse(tables, userId, user) });
    if (request.withActivity) activities.push(activityOf(tables, userId, user));
    if (users.length % sliceUsers === 0) yield;
  }
  const setup = tables.get(setupTable, []);
  const needsSetup = orderedCount(tables, usersSet) === 0 && setup !== undefined && setup.expiresAtMs > read.nowMs;
  return create(ListUsersResponseSchema, { users, activities, needsSetup, index: read.index });
}

function activityOf(tables: TableReader, userId: number, user: UserRecord): UserActivity {
  return create(UserActivitySchema, {
    usedBytes: BigInt(usedBytes(tables, userId)),
    limits: messageOf(AccountLimitsSchema, limitsOf(tables, userId, user)),
    lastSignInAtMs: BigInt(user.lastSignInAtMs),
    sessionCount: orderedCount(tables, sessionsSet(userId)),
    invitationExpiresAtMs: BigInt(linkOfUser(tables, userId, "invitation")?.expiresAtMs ?? 0),
  });
}

/** A session that has not expired, with its account. */
export function getSession(tables: TableReader, request: GetSessionRequest, read: QueryContext): GetSessionResponse {
  const { tokenSha256 } = request;
  const session = tokenSha256.length === 32 ? tables.get(sessionTable, [tokenSha256]) : undefined;
  const user = session === undefined ? undefined : tables.get(usersTable, [session.userId]);
  if (session === undefined || user === undefined || user.isDisabled || session.expiresAtMs <= read.nowMs) {
    throw absent("The session");
  }
  if (isSuspended(tables, session))
    throw new HoldfastError(
      "unauthenticated",
      "You were signed out because the server was restored from an earlier state. Sign in again.",
    );
  return create(GetSessionResponseSchema, {
    session: sessionToWire(tokenSha256, session, read.nowMs),
    user: userToWire(session.userId, user, { withHash: false }),
    index: read.index,
  });
}

/** A sign-in that waits for a second proof. */
export function getSignIn(tables: TableReader, request: GetSignInRequest, read: QueryContext): GetSignInResponse {
  const { ticketSha256 } = request;
  const signIn = ticketSha256.length === 32 ? tables.get(signInTable, [ticketSha256]) : undefined;
  const user = signIn === undefined ? undefined : tables.get(usersTable, [signIn.userId]);
  if (signIn === undefined || user === undefined || user.isDisabled || signIn.expiresAtMs <= read.nowMs)
    throw absent("The sign-in");
  return create(GetSignInResponseSchema, {
    user: withAuthenticatorFlag(tables, userToWire(signIn.userId, user, { withHash: true })),
    channel: signIn.channel,
    lifetimeMs: BigInt(signIn.lifetimeMs),
  });
}

/** An account's passkeys, or a single one. */
export function listPasskeys(tables: TableReader, request: ListPasskeysRequest): ListPasskeysResponse {
  const { credentialId } = request;
  const found =
    credentialId.length > 0
      ? [passkeyOf(tables, credentialId)].filter((passkey) => passkey !== undefined)
      : passkeysOf(tables, requestInteger(request.userId, "user_id"));
  return create(ListPasskeysResponseSchema, { passkeys: found.map((passkey) => messageOf(PasskeySchema, passkey)) });
}

/** An account's authenticator app. */
export function getAuthenticator(tables: TableReader, request: GetAuthenticatorRequest): GetAuthenticatorResponse {
  const authenticator = tables.get(authenticatorTable, [requestInteger(request.userId, "user_id")]);
  if (authenticator === undefined) throw absent("The authenticator app");
  const { sealedSeed, recoveryCodes } = authenticator;
  return create(GetAuthenticatorResponseSchema, { sealedSeed, recoveryCodesLeft: recoveryCodes.length });
}

/** An account's sessions that have not expired, newest first. */
export function listSessions(
  tables: TableReader,
  request: ListSessionsRequest,
  read: QueryContext,
): ListSessionsResponse {
  const userId = requestInteger(request.userId, "user_id");
  const sessions: Session[] = [];
  for (const key of orderedPage(tables, sessionsSet(userId), { offset: 0, limit: sessionsOfUserMax })) {
    const tokenSha256 = restOfTimeKey(key);
    const session = tables.get(sessionTable, [tokenSha256]);
    if (session !== undefined && session.expiresAtMs > read.nowMs && !isSuspended(tables, session))
      sessions.push(sessionToWire(tokenSha256, session, read.nowMs));
  }
  return create(ListSessionsResponseSchema, { sessions, index: read.index });
}

/** An app password that gives access now, with its account. */
export function getAppPassword(
  tables: TableReader,
  request: GetAppPasswordRequest,
  read: QueryContext,
): GetAppPasswordResponse {
  const { tokenSha256 } = request;
  const found = tokenSha256.length === 32 ? tables.get(appPasswordTable, [tokenSha256]) : undefined;
  const user = found === undefined ? undefined : tables.get(usersTable, [found.userId]);
  const isOver = found !== undefined && found.expiresAtMs !== 0 && found.expiresAtMs <= read.nowMs;
  if (found === undefined || isOver || user === undefined || user.isDisabled) throw absent("The app password");
  // Not "unauthenticated", because sync apps would discard a password that will work again.
  if (isSuspended(tables, found))
    throw new HoldfastError(
      "denied",
      "This app password or S3 key is suspended because the server was restored from an earlier state. Confirm it on the Security page, or with `holdfast suspended confirm`.",
    );
  if (found.folderId === 0 && tables.get(s3KeyTable, [tokenSha256]) === undefined)
    requireNoSuspendedShare(tables, found.userId);
  return create(GetAppPasswordResponseSchema, {
    appPassword: appPasswordToWire(tables, tokenSha256, found),
    sealedSecret: tables.get(s3KeyTable, [tokenSha256])?.sealedSecret ?? new Uint8Array(0),
    user: userToWire(found.userId, user, { withHash: false }),
    index: read.index,
  });
}

/**
 * A sync client that finds a share missing deletes its local copy, which after a restore may be the last copy of the newest
 * files. It is therefore refused until every share of its user has been confirmed or removed. Errors: `denied`.
 */
function requireNoSuspendedShare(tables: TableReader, userId: number): void {
  const ownerId = ownerOfSuspendedShare(tables, userId);
  if (ownerId === undefined) return;
  throw new HoldfastError(
    "denied",
    `This app password is paused because a share from ${profileName(tables, ownerId)} is suspended after a restore, and a sync client would delete its copy. Ask the owner or an administrator to confirm or revoke that share on the Security page.`,
  );
}

/** An account's app passwords, newest first. */
export function listAppPasswords(
  tables: TableReader,
  request: ListAppPasswordsRequest,
  read: QueryContext,
): ListAppPasswordsResponse {
  const appPasswords: AppPassword[] = [];
  const userId = requestInteger(request.userId, "user_id");
  const view = viewOf(tables, asAccount(userId));
  for (const tokenSha256 of appPasswordsOf(tables, userId)) {
    const found = tables.get(appPasswordTable, [tokenSha256]);
    if (found === undefined) continue;
    const folderPath = found.folderId === 0 ? "" : shownFormerPath(tables, view, found.folderId);
    appPasswords.push({ ...appPasswordToWire(tables, tokenSha256, found), folderPath });
  }
  return create(ListAppPasswordsResponseSchema, { appPasswords, index: read.index });
}

/** A page of the S3 keys of all accounts. */
export function listAllS3Keys(tables: TableReader, request: ListAllS3KeysRequest): ListAllS3KeysResponse {
  const hashes = orderedPageAfter(tables, s3KeysSet, { key: request.cursor, limit: listedS3KeysMax });
  return create(ListAllS3KeysResponseSchema, {
    keys: hashes.flatMap((hash) => tables.get(s3KeyTable, [hash]) ?? []),
    cursor: hashes[listedS3KeysMax - 1] ?? new Uint8Array(0),
  });
}

/** Converts an account to its message. The password hash is included only for signing in. */
function userToWire(userId: number, user: UserRecord, options: { readonly withHash: boolean }): User {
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
function sessionToWire(tokenSha256: Uint8Array, session: SessionRecord, nowMs: number): Session {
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
function appPasswordToWire(tables: TableReader, tokenSha256: Uint8Array, appPassword: AppPasswordRecord): AppPassword {
  const accessKeyId = tables.get(s3KeyTable, [tokenSha256])?.accessKeyId ?? "";
  return messageOf(AppPasswordSchema, {
    ...appPassword,
    tokenSha256,
    accessKeyId,
    isFirstSyncRecorded: isFirstSyncFinal(appPassword),
    isSyncPaused: isSyncPaused(tables, appPassword),
  });
}
