/** The operations, answers and state of the model in `sharing-model.ts`. */
import type { LockableEntry } from "./lock-rules.ts";

/** The people in the model. Each has a root folder, which uses the person's name as its key. */
export const people = ["ann", "bob", "cy"] as const;
export type Person = (typeof people)[number];

/**
 * `by` is a person or, for a link's visitor, the link's key. `key` names an entry, and `made` names a new entry, link
 * or lock. If `hasTokens` is set, the request presents the tokens for all locks.
 */
export type SharingInput = { readonly by: string; readonly hasTokens?: boolean } & (
  | { readonly kind: "listReceived" | "listTrash" | "emptyTrash" }
  | { readonly kind: "stat" | "list" | "read" | "trash" | "restore" | "purge" | "unhide"; readonly key: string }
  /** Creates a file, or a folder if there is no content. */
  | { readonly kind: "create"; readonly key: string; readonly made: string; readonly content?: string }
  | { readonly kind: "write"; readonly key: string; readonly content: string }
  /** A copy has the key `made`, and each of its descendants has the key `made.KEY`. */
  | {
      readonly kind: "move" | "copy";
      readonly key: string;
      readonly target: string;
      readonly made: string;
      /** Set if the entry always has the same name, so that it can return to a path that was restricted. */
      readonly keepsName?: boolean;
    }
  | { readonly kind: "share"; readonly key: string; readonly person: Person; readonly role: 1 | 2 | 3 }
  | { readonly kind: "unshare"; readonly key: string; readonly person: Person }
  | { readonly kind: "link"; readonly key: string; readonly made: string; readonly isUploadOnly: boolean }
  | { readonly kind: "restrict"; readonly key: string; readonly isOn: boolean }
  | { readonly kind: "unlink"; readonly link: string }
  | {
      readonly kind: "lock";
      readonly key: string;
      readonly made: string;
      readonly isShared: boolean;
      readonly isDeep: boolean;
    }
  | { readonly kind: "unlock"; readonly key: string; readonly token: string }
  | { readonly kind: "breakLocks"; readonly key: string }
);

export interface ModelEntry extends LockableEntry {
  owner: string;
  /** The parent is kept when the entry is moved to the trash. A root folder has no parent. */
  parent?: string;
  /** Undefined for a folder. */
  content?: string;
  trashedBy?: string;
  isRestricted?: boolean;
  /** The folders that it has left while it was restricted. */
  restrictedParents?: readonly string[];
  readonly shares: Record<string, { role: number; isHidden: boolean; sharer: string }>;
  /** A link stops working permanently once its creator is no longer allowed to share the entry. */
  readonly links: Record<string, { kind: "view" | "upload" | "stopped"; readonly creator: string }>;
}

/** The entries in the model, oldest first. */
export type SharingState = readonly ModelEntry[];

/** Returns whether an operation leaves the state unchanged. */
export function isReadOnly({ kind }: SharingInput): boolean {
  return kind === "stat" || kind === "read" || kind.startsWith("list");
}

/** Call this before an entry moves to `parent`. A path stays restricted until the entry is opened while it is there. */
export function followRestrictedPaths(entry: ModelEntry, parent: string): void {
  const others = (entry.restrictedParents ?? []).filter((key) => key !== entry.parent);
  entry.restrictedParents = entry.isRestricted === true ? [...others, entry.parent ?? ""].sort() : others;
  if (entry.restrictedParents.includes(parent)) entry.isRestricted = true;
}

/** Returns whether the requester is one of `people` rather than a link's visitor. */
export function isPerson(by: string): by is Person {
  return people.some((person) => person === by);
}

/** Builds the answer to "stat". `path` lists the keys from the topmost visible folder down to the entry. */
export function statAnswer(role: number, path: readonly string[]): string {
  return `role ${role} at ${path.join("/")}`;
}

/** The answer to a listing. */
export function listAnswer(keys: readonly string[]): string {
  return `[${keys.toSorted().join()}]`;
}
