import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { concatBytes, encodePackIndex, isHoldfastError, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { CompactPacksSchema, ListSparsePacksRequestSchema, type ChunkLayout } from "@holdfast/proto/master/v1/master";
import type { Random } from "@holdfast/runtime";
import type { ChunkReader } from "./chunk-reader.ts";
import { chunkContentOf, type ChunkWriter } from "./chunk-writer.ts";
import type { ClusterFactsSource } from "./cluster-facts.ts";
import type { MasterClient } from "./master-client.ts";
import type { RequestScope } from "./request-scope.ts";

export interface CompactionOptions {
  readonly masters: MasterClient;
  readonly facts: ClusterFactsSource;
  readonly reader: ChunkReader;
  /** Must wait for all copies: the masters refuse a pack with fewer than the former ones. */
  readonly writer: ChunkWriter;
  readonly random: Random;
  readonly logger: Logger;
  readonly owner: string;
}

interface Copy {
  readonly layout: ChunkLayout;
  readonly bytes: Uint8Array;
}

/**
 * Copies what is still held in packs into new ones, after which the masters trim the old ones. Mostly dead packs are
 * merged. On nodes that are low on space every pack with dead bytes is rewritten in place, one at a time (ADR 35). If
 * two gateways copy the same pack, the later one is refused and stops.
 *
 * Returns whether to call it again soon, because a node is low on space. Errors: those of writing and of
 * `CompactPacks`.
 */
export async function compactPacks(options: CompactionOptions, signal: AbortSignal): Promise<boolean> {
  const skippedPackIds: bigint[] = [];
  let hasFreedSpace = false;
  for (let afterChunkId = 0n; ;) {
    const scope = { requestId: toHex(options.random.bytes(16)), signal };
    const { extents, isInPlace, isLowOnSpace } = await options.masters.queries.listSparsePacks(
      create(ListSparsePacksRequestSchema, { afterChunkId, canUseReserve: true, skippedPackIds }),
      scope,
    );
    const lastPackId = extents.at(-1)?.chunkId;
    if (lastPackId === undefined) return isLowOnSpace;
    const copies: Copy[] = [];
    for (const pack of Map.groupBy(extents, ({ chunkId }) => chunkId).values())
      copies.push(...(await readPack(options, pack, scope)));
    if (!isInPlace) afterChunkId = lastPackId;
    if (copies.length === 0) {
      if (isInPlace) skippedPackIds.push(lastPackId);
      continue;
    }
    try {
      await writePack(options, { copies, replacedPackId: isInPlace ? lastPackId : undefined }, scope);
      hasFreedSpace = true;
    } catch (error) {
      // The reserve is in use until the nodes have deleted the packs that were just replaced.
      if (hasFreedSpace && isHoldfastError(error, "noSpace")) return true;
      throw error;
    }
  }
}

/** Whether a pack on a node that is low on space waits to be compacted; false if the masters don't say. */
export async function isCompactionPending(masters: MasterClient, scope: RequestScope): Promise<boolean> {
  try {
    const request = create(ListSparsePacksRequestSchema, { canUseReserve: true });
    return (await masters.queries.listSparsePacks(request, scope)).isInPlace;
  } catch (error) {
    if (!isHoldfastError(error) || error.kind === "cancelled") throw error;
    return false;
  }
}

/** Returns nothing for a pack that can't be read now, so that it does not hold up the others. */
async function readPack(
  { reader, facts, logger }: CompactionOptions,
  extents: readonly ChunkLayout[],
  scope: RequestScope,
): Promise<readonly Copy[]> {
  const { clusterId } = await facts.get();
  const copies: Copy[] = [];
  try {
    for (const layout of extents) {
      const read = { chunkIndex: 0, offsetBytes: 0, lengthBytes: layout.lengthBytes, isWhole: true };
      copies.push({ layout, bytes: concatBytes(await reader.read({ clusterId, layout, read }, scope)) });
    }
    return copies;
  } catch (error) {
    if (!isHoldfastError(error) || error.kind === "cancelled") throw error;
    logger.debug("client.pack_unreadable", { chunkId: String(extents[0]?.chunkId), kind: error.kind });
    return [];
  }
}

async function writePack(
  { writer, facts, masters, owner }: CompactionOptions,
  { copies, replacedPackId }: { readonly copies: readonly Copy[]; readonly replacedPackId: bigint | undefined },
  scope: RequestScope,
): Promise<void> {
  const entries = copies.map(({ layout, bytes }) => ({ versionId: layout.oldestVersionId, lengthBytes: bytes.length }));
  const index = entries.every(({ versionId }) => versionId > 0n) ? [encodePackIndex(entries)] : [];
  const content = chunkContentOf([...copies.map(({ bytes }) => bytes), ...index]);
  const pack =
    replacedPackId === undefined
      ? await writer.write(content, await facts.get(), scope)
      : await writer.writeInPlaceOf(replacedPackId, content, await facts.get(), scope);
  const extents = [];
  let offsetBytes = 0;
  for (const { layout, bytes } of copies) {
    const sha256 = createHash("sha256").update(bytes).digest();
    extents.push({ sourceChunkId: layout.chunkId, sourceOffsetBytes: layout.offsetBytes, offsetBytes, sha256 });
    offsetBytes += bytes.length;
  }
  try {
    const value = create(CompactPacksSchema, { pack, extents, indexBytes: pack.lengthBytes - offsetBytes });
    await masters.execute({ case: "compactPacks", value }, { ...scope, actor: `gateway:${owner}` });
  } catch (error) {
    writer.release([pack]);
    throw error;
  }
}
