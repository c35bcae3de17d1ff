import { describeCheck, describeReplicas, formatBytes, isHoldfastError } from "@holdfast/base";
import type { Entry, FileReplicas } from "@holdfast/proto/model/v1/model";
import { isFolder } from "../remote-path.ts";
import type { Session } from "../session.ts";
import { describeLock, lockDocument } from "./locks.ts";

/** The same details for `--json` and for people. */
interface Details {
  readonly document: Record<string, unknown>;
  readonly lines: readonly (readonly [name: string, value: string])[];
}

/** What `stat` says beyond a listing: the star, locks, a folder's totals, a file's replicas. `null` in the document = unknown. */
export async function entryDetails({ drive, locks }: Session, entry: Entry): Promise<Details> {
  const { entryId } = entry;
  const [locked, starred, found] = await Promise.all([
    locks.listLocks({ entryId }).catch(asUnknown),
    drive.listStarred({}).catch(asUnknown),
    isFolder(entry) ? undefined : drive.getFileReplicas({ entryId }).catch(asUnknown),
  ]);
  const isStarred = starred?.entries.some((one) => one.entry?.entryId === entryId) ?? null;
  const { document, lines } = isFolder(entry) ? totalsOf(entry) : replicasOf(found?.replicas);
  const lockLines = locked?.locks.map((lock) => ["lock", describeLock(lock)] as const) ?? [];
  return {
    document: { isStarred, locks: locked?.locks.map(lockDocument) ?? null, ...document },
    lines: [["isStarred", String(isStarred ?? "unknown")], ...lockLines, ...lines],
  };
}

/** A cluster of an earlier release can't tell. The rest of the entry is still worth showing. */
function asUnknown(error: unknown): undefined {
  if (!isHoldfastError(error) || error.kind === "cancelled") throw error;
  return undefined;
}

function totalsOf(folder: Entry): Details {
  const [treeBytes, treeFileCount] = [Number(folder.treeBytes), Number(folder.treeFileCount)];
  const text = `${formatBytes(treeBytes)} in ${treeFileCount} ${treeFileCount === 1 ? "file" : "files"}`;
  return { document: { treeBytes, treeFileCount }, lines: [["total", text]] };
}

function replicasOf(replicas: FileReplicas | undefined): Details {
  if (replicas === undefined) return { document: { replicas: null }, lines: [["replicas", "unknown"]] };
  const nowMs = Date.now();
  const { state, text } = describeReplicas(replicas, nowMs);
  if (state === "inline") return { document: { replicas: { state } }, lines: [["replicas", text]] };
  const { replicaCount, wantedReplicaCount, chunkCount, shortChunkCount, isPacked, nodeCount } = replicas;
  const counts = { replicaCount, wantedReplicaCount, chunkCount, shortChunkCount, isPacked, nodeCount };
  const nodes = replicas.nodes.map(({ name, zone, chunkCount: held, isAway, verifiedAtMs }) => {
    const news = isAway ? "not running" : describeCheck(Number(verifiedAtMs), nowMs);
    const share = isPacked ? "in a chunk with other small files" : `${held} of ${chunkCount} chunks`;
    return {
      fields: { name, zone, chunkCount: held, isAway, verifiedAt: timeOrNull(verifiedAtMs) },
      line: ["node", `${name}: ${share}, ${news}`] as const,
    };
  });
  const more = nodeCount > nodes.length ? [["node", `and ${nodeCount - nodes.length} more`] as const] : [];
  const verifiedAt = timeOrNull(replicas.verifiedAtMs);
  return {
    document: { replicas: { state, ...counts, verifiedAt, nodes: nodes.map(({ fields }) => fields) } },
    lines: [["replicas", text], ...nodes.map(({ line }) => line), ...more],
  };
}

function timeOrNull(atMs: bigint): string | null {
  return atMs === 0n ? null : new Date(Number(atMs)).toISOString();
}
