/** Who asks. */
export type Principal = AccountPrincipal | LinkPrincipal | { readonly kind: "cluster" };

/** The visitor of a link. See `holdfast.master.v1.LinkPrincipal`. */
export interface LinkPrincipal {
  readonly kind: "link";
  readonly linkId: number;
  readonly entryId: number;
  readonly role: "viewer" | "uploader";
  readonly visitorId: number;
  readonly passwordRevision: number;
  readonly senderName: string;
}

/** What a stranger is told of every link that is unknown or does not work, whatever the reason is. */
export const linkGoneMessage = "This link does not exist, or it has ended. Ask the person who sent it for a new one.";

/** What the visitor of a link is told while a restore has suspended it. */
export const linkSuspendedMessage =
  "This link is suspended because the server was restored from an earlier state. Ask the person who sent it to confirm it.";

/** A person, or a program with one of their app passwords. */
export interface AccountPrincipal {
  readonly kind: "account";
  readonly userId: number;
  /** An app password's only folder; 0 = all that the account reaches. */
  readonly folderId: number;
  /** Set for a restricted app password, one that may not delete permanently. */
  readonly appPasswordId?: number | undefined;
  /** Set for an S3 key with the Object Lock permission. */
  readonly mayLockObjects?: boolean | undefined;
  /** The lock tokens that the request presents. */
  readonly lockTokens?: readonly string[];
}

/** The numbers of `holdfast.model.v1.Role`. Each role includes the lower ones; 0 is none. */
export const roles = { viewer: 1, editor: 2, manager: 3, owner: 4 } as const;

/** "viewer", "editor", "manager" or "owner"; "unknown" for a role of a later release. */
export function roleName(role: number | undefined): string {
  return Object.entries(roles).find(([, number]) => number === role)?.[0] ?? "unknown";
}

/** The id of the folder "Shared with me", which every account has and no table stores. No entry reaches this id. */
export const sharedWithMeId = 2 ** 52;

/** The name of that folder in every root folder. */
export const sharedWithMeName = "Shared with me";

/**
 * - `readHistory` lists or reads anything but the current version of a file.
 * - `add` puts something into a folder.
 * - `edit` stores or pins a version of a file.
 * - `change` renames, moves, trashes or restores the entry itself.
 * - `share` changes its shares and links.
 * - `purge` deletes it, or a version of it, permanently.
 */
export type Action = "read" | "readHistory" | "add" | "edit" | "change" | "share" | "purge";

const roleNeeded: Readonly<Record<Action, number>> = {
  read: roles.viewer,
  readHistory: roles.editor,
  add: roles.editor,
  edit: roles.editor,
  change: roles.editor,
  share: roles.manager,
  purge: roles.owner,
};

/** The role that somebody has on an entry and on all below it. */
export interface HeldShare {
  readonly entryId: number;
  readonly role: number;
}

/** An entry with the folders above it. */
export interface AccessTarget {
  readonly entryId: number;
  /** Nearest first. For an entry in the trash they end at the trashed folder. */
  readonly ancestorIds: readonly number[];
  /** The owner of the topmost of them. */
  readonly ownerId: number;
  /** It, or a folder above it. */
  readonly isInTrash: boolean;
  /** The shares through which the account that asks reaches it, nearest first. */
  readonly shares?: readonly HeldShare[] | undefined;
  /** Of a folder that came through an upload-only link: who made it. */
  readonly visitorId?: number | undefined;
}

/** `absent`: the principal must not learn that the entry exists. */
export type AccessVerdict = "allowed" | "denied" | "absent";

/** The one rule for access to files and folders. Masters ask it for commands and queries, gateways for the change feed. */
export function judgeAccess(principal: Principal, action: Action, target: AccessTarget): AccessVerdict {
  switch (principal.kind) {
    case "cluster":
      return "allowed";
    case "account":
      return judgeAccount(principal, action, target);
    case "link":
      if (!isWithin(target, principal.entryId)) return "absent";
      if (principal.role === "viewer") return action === "read" ? "allowed" : "denied";
      if (target.entryId === principal.entryId) return action === "add" ? "allowed" : "denied";
      return action === "add" && target.visitorId === principal.visitorId ? "allowed" : "absent";
  }
}

function judgeAccount(account: AccountPrincipal, action: Action, target: AccessTarget): AccessVerdict {
  const { userId, folderId, appPasswordId } = account;
  const role = roleOf(userId, target);
  if (role === 0 || (folderId !== 0 && !isWithin(target, folderId))) return "absent";
  if (action === "purge" && appPasswordId !== undefined) return "denied";
  if (action !== "change" && action !== "purge") return role >= roleNeeded[action] ? "allowed" : "denied";
  // These two change the folder that the entry is in, so its own shares don't count.
  const { entryId } = target;
  if (entryId === folderId) return "denied";
  const shares = target.shares?.filter((share) => share.entryId !== entryId);
  return roleOf(userId, { ownerId: target.ownerId, shares }) >= roleNeeded[action] ? "allowed" : "denied";
}

/** An account's role on an entry: the strongest that reaches it; 0 = none. */
export function roleOf(
  userId: number,
  { ownerId, shares = [] }: Pick<AccessTarget, "ownerId" | "shares">,
): 0 | 1 | 2 | 3 | 4 {
  if (userId === ownerId) return roles.owner;
  return Object.values(roles).findLast((one) => shares.some(({ role }) => role === one)) ?? 0;
}

/** An account as a principal. */
export function asAccount(userId: number, folderId = 0): AccountPrincipal {
  return { kind: "account", userId, folderId };
}

/** Asks the rule about something of which only the owner is known: a trash, an upload, a zip, a message of the feed. */
export function mayUseOwn(userId: number, action: Action, ownerId: number): boolean {
  return (
    judgeAccess(asAccount(userId), action, { entryId: -1, ancestorIds: [], ownerId, isInTrash: false }) === "allowed"
  );
}

function isWithin({ entryId, ancestorIds, isInTrash }: AccessTarget, topId: number): boolean {
  return !isInTrash && (entryId === topId || ancestorIds.includes(topId));
}
