import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import type { ChunkInfo } from "./cluster-info.ts";
import { survivableFailures } from "./protection.ts";
import type { ReplicaChecker } from "./replica-checker.ts";

/** Describes the health that a status reports, in the same words as `describeDisks`. */
export function describeReported({ chunks, protection }: GetClusterStatusResponse): string {
  return describe([chunks?.total, chunks?.under, chunks?.missing, protection?.failuresLeft]);
}

/** Counts the chunks of files by what the disks contain. `without` names a machine that is switched off. */
export function describeDisks(checker: ReplicaChecker, without?: string): string {
  const { clusterInfo } = checker;
  const machinesOf = (chunk: ChunkInfo) => checker.intactReplicas(chunk).filter((name) => name !== without);
  const chunks = [...clusterInfo.held()].map((chunk) => {
    const left = survivableFailures(chunk, machinesOf);
    // A stripe that cannot be decoded still has members that can be read.
    return {
      left,
      promised: clusterInfo.failuresPromised(chunk),
      isMissing: left < 0 && machinesOf(chunk).length === 0,
    };
  });
  const under = chunks.filter(({ left, promised, isMissing }) => !isMissing && left < promised);
  const missing = chunks.filter(({ isMissing }) => isMissing);
  return describe([chunks.length, under.length, missing.length, Math.min(...chunks.map(({ left }) => left))]);
}

function describe([total, under, missing, failuresLeft]: readonly (number | bigint | undefined)[]): string {
  return `${total} chunks, ${under} unprotected, ${missing} unreadable, ${failuresLeft} failures left`;
}
