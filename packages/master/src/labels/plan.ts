import { equalBytes, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Label, LabelledChunk } from "@holdfast/proto/machines/v1/machines";
import { userByEmailTable, usersTable } from "../domain/accounts/state.ts";
import { chunkTable, isHeld } from "../domain/chunks/tables.ts";
import type { DomainEvent } from "../domain/events.ts";
import { chooseName } from "../domain/namespace/decide.ts";
import { keepBothName } from "../domain/namespace/keep-both.ts";
import { childNamed } from "../domain/namespace/children.ts";
import { entryKind } from "../domain/namespace/state.ts";
import { nextFileIds, readVersion } from "../domain/namespace/versions.ts";
import { nextIds } from "../domain/state.ts";
import type { TableReader } from "../domain/tables.ts";

/**
 * Yields the events that put a labelled file into its owner's folder "Recovered", whatever the quota. Each step must be
 * applied to `tables` before the next is asked for. Yields nothing if its chunks are being deleted or have other bytes.
 */
export function* planRecovered(tables: TableReader, label: Label): Generator<readonly DomainEvent[], void> {
  const chunkIds = label.chunks.map(({ chunkId }) => Number(chunkId));
  const uploadIds = new Set<string>();
  for (const { chunkId, sha256 } of label.chunks) {
    const known = tables.get(chunkTable, [Number(chunkId)]);
    if (known === undefined) continue;
    if (!isHeld(known) || !equalBytes(known.sha256, sha256)) return;
    if (known.holderUploadId !== "") uploadIds.add(known.holderUploadId);
  }
  const nextId = (kind: "entry" | "user"): number => nextIds(tables, kind)[0] ?? 1;

  const ownerId = tables.get(userByEmailTable, [label.ownerEmail])?.userId ?? nextId("user");
  if (tables.get(usersTable, [ownerId]) === undefined) {
    yield [
      {
        kind: "userCreated",
        userId: ownerId,
        email: label.ownerEmail,
        passwordHash: "",
        isAdmin: label.isOwnerAdmin,
        rootEntryId: nextId("entry"),
        phone: "",
        channels: [],
      },
    ];
    if (label.isOwnerDisabled) yield [{ kind: "userDisabled", userId: ownerId }];
  }

  let parentId = must(tables.get(usersTable, [ownerId]), "the owner exists by now").rootEntryId;
  for (const wanted of label.folders[0] === "Recovered" ? label.folders : ["Recovered", ...label.folders]) {
    const isTaken = (name: string): boolean => childNamed(tables, parentId, name)?.entry.kind === entryKind.file;
    const name = isTaken(wanted) ? keepBothName(wanted, { isFolder: true, isTaken }) : wanted;
    if (name === undefined) break;
    const present = childNamed(tables, parentId, name);
    const entryId = present?.entryId ?? nextId("entry");
    if (present === undefined) yield [{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs: 0 }];
    parentId = entryId;
  }

  const { entryId, versionId } = nextFileIds(tables);
  const name = chooseName(tables, { parentId, name: label.name, conflict: ConflictPolicy.KEEP_BOTH, isFolder: false });
  const { sha256, inlineContent, crc32 } = label;
  yield [
    ...label.chunks.map(placedEvent),
    { kind: "fileCreated", entryId, parentId, name: name.ok ? name.value : String(entryId), ownerId },
    {
      kind: "versionCommitted",
      entryId,
      versionId,
      sizeBytes: Number(label.sizeBytes),
      sha256,
      chunkIds,
      inlineContent,
      modifiedAtMs: Number(label.modifiedAtMs),
      crc32,
      offsetBytes: label.offsetBytes,
    },
    // The backup knows this file as an unfinished upload, which must not be finished a second time.
    ...[...uploadIds].map((uploadId): DomainEvent => ({
      kind: "uploadEnded",
      uploadId,
      isCommitted: true,
    })),
  ];
}

/** The events that repeat one compaction, given by its labels, for the versions that a backup has. */
export function planMoved(tables: TableReader, moves: readonly Label[]): readonly DomainEvent[] {
  const pack = moves[0]?.chunks[0];
  const extents = moves
    .map(({ versionId, offsetBytes = 0 }) => ({ versionId: Number(versionId), offsetBytes }))
    .filter(({ versionId }) => readVersion(tables, versionId) !== undefined);
  if (pack === undefined || extents.length === 0) return [];
  const [compactionId = 0] = nextIds(tables, "version");
  return [placedEvent(pack), { kind: "extentsMoved", chunkId: Number(pack.chunkId), extents, compactionId }];
}

/** The nodes say which of them has a copy when they report. */
function placedEvent({ chunkId, generation, lengthBytes, sha256 }: LabelledChunk): DomainEvent {
  return {
    kind: "chunkPlaced",
    chunkId: Number(chunkId),
    generation,
    lengthBytes,
    sha256,
    nodeIds: [],
    confirmedNodeIds: [],
  };
}
