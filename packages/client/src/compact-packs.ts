import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { concatBytes, isHoldfastError, toHex } from "@holdfast/base";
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
 * Copies what is still held in mostly dead packs into new ones, after which the masters trim the old ones. If two
 * gateways copy the same pack, the later one is refused and stops. Errors: those of writing and of `CompactPacks`.
 */
export async function compactPacks(options: CompactionOptions, signal: AbortSignal): Promise<void> {
  for (let afterChunkId = 0n; ;) {
    const scope = { requestId: toHex(options.random.bytes(16)), signal };
    const { extents } = await options.masters.queries.listSparsePacks(
      create(ListSparsePacksRequestSchema, { afterChunkId }),
      scope,
    );
    const last = extents.at(-1);
    if (last === undefined) return;
    afterChunkId = last.chunkId;
    const copies: Copy[] = [];
    for (const pack of Map.groupBy(extents, ({ chunkId }) => chunkId).values())
      copies.push(...(await readPack(options, pack, scope)));
    if (copies.length > 0) await writePack(options, copies, scope);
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
  copies: readonly Copy[],
  scope: RequestScope,
): Promise<void> {
  const pack = await writer.write(chunkContentOf(copies.map(({ bytes }) => bytes)), await facts.get(), scope);
  const extents = [];
  let offsetBytes = 0;
  for (const { layout, bytes } of copies) {
    const sha256 = createHash("sha256").update(bytes).digest();
    extents.push({ sourceChunkId: layout.chunkId, sourceOffsetBytes: layout.offsetBytes, offsetBytes, sha256 });
    offsetBytes += bytes.length;
  }
  try {
    const value = create(CompactPacksSchema, { pack, extents });
    await masters.execute({ case: "compactPacks", value }, { ...scope, actor: `gateway:${owner}` });
  } catch (error) {
    writer.release([pack]);
    throw error;
  }
}
