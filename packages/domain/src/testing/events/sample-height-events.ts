import type { DomainEvent } from "../../kernel/events.ts";

/** Part of `sampleEvents`. */
export const heightSampleEvents: readonly DomainEvent[] = [
  { kind: "foldersMeasured", folderIds: [1, 400], throughId: 400 },
  { kind: "folderCreated", entryId: 8000, parentId: 1, name: "Outer", ownerId: 1, modifiedAtMs: 0, countedFolders: 0 },
  {
    kind: "folderCreated",
    entryId: 8001,
    parentId: 8000,
    name: "Inner",
    ownerId: 1,
    modifiedAtMs: 0,
    countedFolders: 2,
  },
];
