import type { DomainEvent } from "../../kernel/events.ts";

const inRoot = { sourceParentId: 1, targetParentId: 1 };

/**
 * Sample events for attributes, and for the steps that an app takes to save a file. See the rules at `sampleEvents`.
 */
export const attributeSampleEvents: readonly DomainEvent[] = [
  {
    kind: "folderCreated",
    entryId: 5000,
    parentId: 1,
    name: ".TemporaryItems",
    ownerId: 1,
    modifiedAtMs: 0,
    isTransient: true,
  },
  { kind: "fileCreated", entryId: 5001, parentId: 1, name: "a.tmp", ownerId: 1, isTransient: true },
  {
    kind: "versionCommitted",
    entryId: 5001,
    versionId: 5001,
    sizeBytes: 1,
    sha256: new Uint8Array(32),
    chunkIds: [],
    inlineContent: Uint8Array.of(1),
    modifiedAtMs: 0,
  },
  {
    kind: "attributesSet",
    entryId: 5001,
    modifiedAtMs: 1_600_000_000_000,
    birthAtMs: 1_500_000_000_000,
    clientChecksums: "MD5:ab",
    propertiesSourceId: 5000,
    propertyChanges: [
      { namespace: "urn:example", name: "colour", value: "red" },
      { namespace: "", name: "gone" },
    ],
  },
  { kind: "entryMoved", entryId: 5001, ...inRoot, sourceName: "a.tmp", targetName: "b.tmp", isQuiet: true },
  { kind: "nameVacated", userId: 1, clientId: 2 ** 47, entryId: 5001, parentId: 1, name: "a.tmp" },
];
