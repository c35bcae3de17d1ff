import { listWords } from "@holdfast/base";
import type { Master, Node } from "@holdfast/proto/model/v1/model";

/** Returns the disk that all reachable masters use, or undefined if they use several or the disk is unknown. */
export function diskOfMasters(masters: readonly Master[]): string | undefined {
  const disks = new Set(masters.filter(isReachable).map(({ fileSystemId }) => fileSystemId));
  const [only = ""] = disks;
  return disks.size === 1 && only !== "" ? only : undefined;
}

/** Warnings about risks for the whole cluster, the most urgent first. */
export function warningsOf(masters: readonly Master[], nodes: readonly Node[]): readonly string[] {
  const warnings: string[] = [];
  const missing = masters.filter((master) => !isReachable(master));
  if (missing.length > 0) {
    const names = listWords(missing.map(({ name }) => name));
    // How many more masters may fail before there is no majority.
    const spareCount = masters.length - missing.length - (Math.floor(masters.length / 2) + 1);
    const consequence =
      spareCount > 0 ? "" : " If another master fails, files will be unavailable until a master is back online.";
    warnings.push(`${names} cannot be reached.${consequence}`);
  }
  const holders = nodes.filter(({ chunkCount }) => chunkCount > 0n);
  const groups = new Set(holders.map(({ diskGroup }) => diskGroup));
  // The disk group 0 belongs to nodes that have not reported, and so proves nothing.
  if (diskOfMasters(masters) !== undefined)
    warnings.push(
      "All masters are on one disk. If that disk fails, all files become unavailable, wherever their replicas are stored.",
    );
  else if (holders.length > 1 && groups.size === 1 && !groups.has(0)) warnings.push("All replicas are on one disk.");
  return warnings;
}

function isReachable({ role }: Master): boolean {
  return role !== "unreachable";
}
