import { create } from "@bufbuild/protobuf";
import { corruptCounter, countHealth, readStandings, type CountedSet } from "@holdfast/domain/cluster";
import { clusterTable, readCounter } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { ChunkHealthSchema, type ChunkHealth } from "@holdfast/proto/master/v1/status";

/** Counts the chunks in each state of health, using the copy sets. */
export function countChunks(sets: readonly CountedSet[], tables: TableReader): ChunkHealth {
  const replication = tables.get(clusterTable, [])?.replication ?? 1;
  const counts = countHealth(sets, { replication, isUp: readStandings(tables).counts });
  return create(ChunkHealthSchema, {
    total: BigInt(counts.total),
    healthy: BigInt(counts.healthy),
    under: BigInt(counts.under),
    over: BigInt(counts.over),
    missing: BigInt(counts.missing),
    byReplicas: counts.byReplicas.map(BigInt),
    corrupt: BigInt(readCounter(tables, corruptCounter)),
  });
}
