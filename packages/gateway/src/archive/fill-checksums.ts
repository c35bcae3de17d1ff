import { create } from "@bufbuild/protobuf";
import {
  GetFileLayoutRequestSchema,
  KeepChecksumsSchema,
  type TreeEntry,
  type VersionChecksum,
} from "@holdfast/proto/master/v1/master";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { Random } from "@holdfast/runtime";
import { toHex } from "@holdfast/base";
import { onBehalfOf, seenBy } from "../drive/actor.ts";
import type { Caller, FileBytes, Masters, RequestScope } from "../drive/ports.ts";

/** Checksums computed at the same time. */
const filesAtOnce = 8;
/** Checksums stored by one command. */
const keptAtOnce = 500;

/** Adds missing CRC-32 checksums to the files in a tree. Errors: notFound, unavailable, dataLoss. */
export type FillChecksums = (
  caller: Caller,
  tree: readonly TreeEntry[],
  scope: RequestScope,
) => Promise<readonly TreeEntry[]>;

/**
 * Files from early releases have no checksum. The nodes compute it from their block checksums, and the masters store
 * it, so that this happens once per file.
 */
export function createFillChecksums(
  masters: Masters,
  { bytes, random }: { readonly bytes: FileBytes; readonly random: Random },
): FillChecksums {
  return async (caller, tree, scope) => {
    const missing = tree.filter(({ kind, crc32 }) => kind === EntryKind.FILE && crc32 === undefined);
    for (let first = 0; first < missing.length; first += keptAtOnce) {
      const batch = missing.slice(first, first + keptAtOnce);
      const versions: VersionChecksum[] = [];
      const work = async (): Promise<void> => {
        for (let entry = batch.pop(); entry !== undefined; entry = batch.pop()) {
          const { entryId, versionId } = entry;
          const request = create(GetFileLayoutRequestSchema, {
            readsExtents: true,
            ...seenBy(caller),
            entryId,
            versionId,
          });
          const layout = await masters.queries.getFileLayout(request, scope);
          entry.crc32 = await bytes.checksum({ layout, userId: caller.userId }, scope);
          versions.push({ $typeName: "holdfast.master.v1.VersionChecksum", versionId, crc32: entry.crc32 });
        }
      };
      await Promise.all(Array.from({ length: filesAtOnce }, work));
      const command = { ...onBehalfOf(caller, scope), requestId: toHex(random.bytes(16)) };
      await masters.execute({ case: "keepChecksums", value: create(KeepChecksumsSchema, { versions }) }, command);
    }
    return tree;
  };
}
