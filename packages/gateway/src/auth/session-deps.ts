import type { Logger } from "@holdfast/observability";
import type { AppPassword } from "@holdfast/proto/master/v1/app_passwords";
import type { User } from "@holdfast/proto/master/v1/users";
import type { Clock, Random } from "@holdfast/runtime";
import type { FailedSignIns } from "../audit/failed-sign-ins.ts";
import type { DirectorySync } from "../directory/directory-sync.ts";
import { isLimitedToFolder, type Access, type Caller } from "../fs/caller.ts";
import type { Masters } from "../fs/ports.ts";
import type { Messages } from "../messages/messages.ts";
import type { Readiness } from "../readiness.ts";
import type { CredentialUses } from "./credential-uses.ts";
import type { Attempts } from "./limits/attempts.ts";
import type { SignInPace } from "./limits/sign-in-pace.ts";
import type { Encryptor } from "./secrets/encryptor.ts";
import type { PasswordHasher } from "./secrets/password-hasher.ts";
import type { SessionCache } from "./session-cache.ts";
import type { SessionChannel, SessionLifetime } from "./session-lifetime.ts";

/** The dependencies that sign-in and session handling share. */
export interface SessionsDeps {
  readonly masters: Masters;
  readonly hasher: PasswordHasher;
  readonly attempts: Attempts;
  readonly failedSignIns: FailedSignIns;
  readonly pace: SignInPace;
  readonly encryptor: Encryptor;
  readonly messages: Messages;
  readonly cache: SessionCache;
  readonly uses: CredentialUses;
  readonly readiness: Pick<Readiness, "untilAccountsSeeded">;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Undefined if no directory is configured. */
  readonly directorySync: DirectorySync | undefined;
}

/** Where a sign-in comes from. */
export interface SignInOrigin {
  /** The client's IP address, which is used to count attempts. It is undefined if a proxy hides the address. */
  readonly ip: string | undefined;
  /** The user agent, which is shown in the list of sessions. */
  readonly client: string;
}

/** A new session. Its token is not stored anywhere. */
export interface StartedSession {
  readonly caller: Caller;
  readonly channel: SessionChannel;
  readonly token: string;
  /** Identifies the browser at its next sign-in. It is undefined if the cluster has no encryption key. */
  readonly deviceToken: string | undefined;
}

const fullAccess: Access = { isApp: false, isReadOnly: false, mayDeletePermanently: true, folderId: 0n };

/** Returns the `Caller` for a session of an account. */
export function callerOf(
  { userId, email, name, isAdmin, isGuest, invitedById, rootEntryId }: User,
  session: Pick<Caller, "tokenSha256" | "expiresAtMs" | "idleMs" | "confirmedAtMs" | "lastUse" | "needsTwoFactor">,
): Caller {
  return { userId, email, name, isAdmin, isGuest, invitedById, rootEntryId, access: fullAccess, ...session };
}

/** Returns the `Caller` for a session that starts at `nowMs`. `address` is the client's IP address. */
export function callerOfNewSession(
  user: User,
  { tokenSha256, address }: { readonly tokenSha256: Uint8Array; readonly address: string },
  { absoluteMs, idleMs }: SessionLifetime,
  nowMs: number,
): Caller {
  const lastUse = { atMs: nowMs, address };
  return callerOf(user, { tokenSha256, expiresAtMs: nowMs + absoluteMs, idleMs, confirmedAtMs: nowMs, lastUse });
}

/** Returns the `Caller` for an app password, which never has administrator rights. */
export function callerOfApp(user: User, appPassword: AppPassword): Caller {
  const { tokenSha256, isReadOnly, mayDeletePermanently, bypassesTrash, mayLockObjects, folderId, expiresAtMs } =
    appPassword;
  return {
    userId: user.userId,
    email: user.email,
    isAdmin: false,
    rootEntryId: isLimitedToFolder(appPassword) ? folderId : user.rootEntryId,
    access: {
      isApp: true,
      isReadOnly,
      mayDeletePermanently,
      bypassesTrash,
      mayLockObjects,
      folderId,
      listsTeamsAsShares: !appPassword.seesTeamFolders,
      ...(appPassword.pinnedAtMs !== undefined && { atMs: Number(appPassword.pinnedAtMs), isPinned: true }),
    },
    appPasswordCreatedAtMs: Number(appPassword.createdAtMs),
    desktopSync: {
      isFirstSyncRecorded: appPassword.isFirstSyncRecorded,
      isPaused: appPassword.isSyncPaused,
      needsJournalCheck: appPassword.needsJournalCheck,
    },
    confirmedAtMs: 0,
    lastUse: { atMs: Number(appPassword.lastUsedAtMs), address: appPassword.lastAddress },
    tokenSha256,
    expiresAtMs: expiresAtMs === 0n ? Infinity : Number(expiresAtMs),
    idleMs: 0,
  };
}
