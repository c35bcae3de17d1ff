/** A change that the change feed reports to its watchers. */
export type FeedChange =
  /**
   * `sourceParentId` is the folder that the entry left. It is 0 for a new or restored entry, and absent if the entry
   * did not move.
   */
  | { readonly kind: "entry"; readonly entryId: number; readonly sourceParentId?: number }
  | { readonly kind: "entryGone"; readonly entryId: number; readonly ownerId: number }
  /** `linkId` is the link whose visitors can see the changed thread, or 0. */
  | { readonly kind: "comments"; readonly entryId: number; readonly linkId: number }
  | { readonly kind: "trashGone"; readonly ownerId: number }
  | {
      readonly kind: "personalList";
      readonly userId: number;
      readonly list: "starred" | "recent" | "notifications" | "alertChannels" | "auditLog" | "appPasswords";
    }
  /** The items that are shared with a person or a group have changed. See `holdfast.master.v1.AccessChanged`. */
  | { readonly kind: "access"; readonly granteeId: number; readonly isRestriction?: true }
  | { readonly kind: "node"; readonly nodeId: number }
  | { readonly kind: "account"; readonly userId: number }
  | { readonly kind: "sessionGone"; readonly tokenSha256: Uint8Array }
  | { readonly kind: "branding" }
  | { readonly kind: "placement" }
  | { readonly kind: "jobs" };

/** Returns the change that tells gateways that the mail server or the alert URL has changed. */
export function alertChannelsChanged(): readonly FeedChange[] {
  return [{ kind: "personalList", userId: 0, list: "alertChannels" }];
}
