import type { TreeEntry, VersionChecksum } from "@holdfast/proto/master/v1/archives";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { FileSystemDeps } from "../deps.ts";
import type { Requester } from "../requester.ts";

/** The number of checksums that are computed concurrently. */
const filesAtOnce = 8;
/** The number of checksums that one command stores. */
const keptAtOnce = 500;

/**
 * Fills in the missing CRC-32 checksums in a tree, because early releases stored files without them. The nodes compute
 * each checksum from their block checksums, and the masters store the result so that it is computed only once. Errors:
 * notFound, unavailable, dataLoss.
 */
export async function fillChecksums(
  { bytes, random }: FileSystemDeps,
  requester: Requester,
  tree: readonly TreeEntry[],
): Promise<readonly TreeEntry[]> {
  const { query, scope } = requester;
  const missing = tree.filter(({ kind, crc32 }) => kind === EntryKind.FILE && crc32 === undefined);
  const computed = new Map<bigint, number>();
  for (let first = 0; first < missing.length; first += keptAtOnce) {
    const batch = missing.slice(first, first + keptAtOnce);
    const versions: VersionChecksum[] = [];
    const work = async (): Promise<void> => {
      for (let entry = batch.pop(); entry !== undefined; entry = batch.pop()) {
        const { entryId, versionId } = entry;
        const layout = await query("getFileLayout", { entryId, versionId, isContinuing: true });
        const crc32 = await bytes.checksum(requester.located(layout), scope);
        computed.set(entryId, crc32);
        versions.push({ $typeName: "holdfast.master.v1.VersionChecksum", versionId, crc32 });
      }
    };
    await Promise.all(Array.from({ length: filesAtOnce }, work));
    await requester.withNewId(random).execute("keepChecksums", { versions });
  }
  return tree.map((entry) => {
    const crc32 = computed.get(entry.entryId);
    return crc32 === undefined ? entry : { ...entry, crc32 };
  });
}
