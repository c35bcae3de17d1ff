import type { DomainEvent } from "../../kernel/events.ts";

/** Samples of the events about groups, team folders and transfers. They continue those of `sample-events.ts`. */
export const sampleTeamEvents: readonly DomainEvent[] = [
  { kind: "groupCreated", groupId: 435, name: "Board", isFromProvider: true },
  { kind: "groupRenamed", groupId: 435, name: "Directors" },
  { kind: "groupMembersChanged", groupId: 435, addedIds: [1], removedIds: [3] },
  { kind: "groupMembersChanged", groupId: 435, addedIds: [], removedIds: [1] },
  { kind: "groupRemoved", groupId: 435, name: "Directors" },
  { kind: "teamFolderCreated", teamId: 436, rootEntryId: 435, name: "Design", quotaBytes: 5_000_000_000 },
  { kind: "teamFolderChanged", teamId: 436, name: "Studio", quotaBytes: 9_000_000_000, entriesMax: 70_000 },
  { kind: "managerAppointed", teamId: 436, managerId: 3, userId: 1 },
  { kind: "folderCreated", entryId: 436, parentId: 1, name: "Logos", ownerId: 1, modifiedAtMs: 0 },
  { kind: "folderCreated", entryId: 437, parentId: 436, name: "Drafts", ownerId: 1, modifiedAtMs: 0 },
  {
    kind: "transferOffered",
    entryId: 436,
    userId: 1,
    ownerId: 1,
    receiverId: 436,
    keptRole: 2,
    expiresAtMs: 1_900_000_000_000,
  },
  { kind: "transferOfferEnded", entryId: 436, userId: 1, receiverId: 436 },
  {
    kind: "entryTransferred",
    entryId: 436,
    formerOwnerId: 1,
    ownerId: 436,
    sourceParentId: 1,
    targetParentId: 435,
    targetName: "Logos",
  },
  { kind: "transferAdvanced", folderId: 436, childCount: 1 },
  { kind: "teamFolderRemoved", teamId: 436, heirId: 1, rootEntryId: 435, folderName: "Studio", name: "Studio" },
];
