/** Who asks. */
export type Principal =
  | AccountPrincipal
  | { readonly kind: "link"; readonly entryId: number; readonly role: "viewer" | "uploader" }
  | { readonly kind: "cluster" };

/** A person, or a program with one of their app passwords. */
export interface AccountPrincipal {
  readonly kind: "account";
  readonly userId: number;
  /** An app password's only folder; 0 = all of the account's files. */
  readonly folderId: number;
  /** Set for a restricted app password, one that may not delete permanently. */
  readonly appPasswordId?: number | undefined;
}

/** `add` puts something into a folder. `change` renames, moves, replaces, deletes or restores the entry itself. */
export type Action = "read" | "add" | "change";

/** An entry with the folders above it. */
export interface AccessTarget {
  readonly entryId: number;
  /** Nearest first. For an entry in the trash they end at the trashed folder. */
  readonly ancestorIds: readonly number[];
  /** The owner of the topmost of them. */
  readonly ownerId: number;
  /** It, or a folder above it. */
  readonly isInTrash: boolean;
}

/** `absent`: the principal must not learn that the entry exists. */
export type AccessVerdict = "allowed" | "denied" | "absent";

/** The one rule for access to files and folders. Masters ask it for commands and queries, gateways for the change feed. */
export function judgeAccess(principal: Principal, action: Action, target: AccessTarget): AccessVerdict {
  switch (principal.kind) {
    case "cluster":
      return "allowed";
    case "account":
      if (principal.userId !== target.ownerId) return "absent";
      if (principal.folderId === 0) return "allowed";
      if (!isWithin(target, principal.folderId)) return "absent";
      return action === "change" && target.entryId === principal.folderId ? "denied" : "allowed";
    case "link":
      if (!isWithin(target, principal.entryId)) return "absent";
      if (principal.role === "viewer") return action === "read" ? "allowed" : "denied";
      if (target.entryId !== principal.entryId) return "absent";
      return action === "add" ? "allowed" : "denied";
  }
}

/** An account as a principal. */
export function asAccount(userId: number, folderId = 0): AccountPrincipal {
  return { kind: "account", userId, folderId };
}

/** Asks the rule about something of which only the owner is known: a trash, an upload, a zip, a message of the feed. */
export function mayUseOwn(userId: number, action: Action, ownerId: number): boolean {
  return (
    judgeAccess(asAccount(userId), action, { entryId: 0, ancestorIds: [], ownerId, isInTrash: false }) === "allowed"
  );
}

function isWithin({ entryId, ancestorIds, isInTrash }: AccessTarget, topId: number): boolean {
  return !isInTrash && (entryId === topId || ancestorIds.includes(topId));
}
