import { sumOf } from "@holdfast/base";

/**
 * Returns how many more bytes of file content can be stored, given that each replica must go to a different node. The
 * result is normally the total free space divided by the number of replicas. If one node has more free space than that
 * figure, the node is assumed to take one replica of everything, and the calculation is repeated for the remaining
 * nodes and replicas.
 */
export function roomForFiles(freeBytesOfNodes: readonly number[], replicaCount: number): number {
  // With fractions, a rounding error in the sum could make the last node seem too small, and the result would be 0.
  const largestFirst = freeBytesOfNodes.map(Math.floor).sort((left, right) => right - left);
  let freeBytes = sumOf(largestFirst, (bytes) => bytes);
  let replicasLeft = replicaCount;
  for (const largest of largestFirst) {
    if (replicasLeft <= 0) return 0;
    if (largest * replicasLeft <= freeBytes) return Math.floor(freeBytes / replicasLeft);
    freeBytes -= largest;
    replicasLeft -= 1;
  }
  return 0;
}

/**
 * Returns how many more bytes can be uploaded. This can exceed `roomForFiles`, because uploads continue with as few as
 * `writeCopiesMin` replicas while nodes are offline or full.
 */
export function roomForUploads(
  freeBytesOfNodes: readonly number[],
  { replication, writeCopiesMin }: { readonly replication: number; readonly writeCopiesMin: number },
): number {
  const withRoomCount = freeBytesOfNodes.filter((freeBytes) => freeBytes > 0).length;
  return roomForFiles(freeBytesOfNodes, Math.min(replication, Math.max(writeCopiesMin, withRoomCount)));
}
