import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { survivableFailures } from "./protection.ts";
import type { ReplicaChecker } from "./replica-checker.ts";

/** Describes the health that a status reports, in the same words as `describeDisks`. */
export function describeReported({ chunks, protection }: GetClusterStatusResponse): string {
  return describe([chunks?.total, chunks?.under, chunks?.missing, protection?.failuresLeft]);
}

/** Counts the chunks of files by what the disks contain. `without` names a machine that is switched off. */
export function describeDisks(checker: ReplicaChecker, without?: string): string {
  const { clusterInfo } = checker;
  const chunks = [...clusterInfo.held()].map((chunk) => ({
    left: survivableFailures(chunk, (member) => checker.intactReplicas(member).filter((name) => name !== without)),
    promised: clusterInfo.failuresPromised(chunk),
  }));
  const under = chunks.filter(({ left, promised }) => left >= 0 && left < promised);
  const missing = chunks.filter(({ left }) => left < 0);
  return describe([chunks.length, under.length, missing.length, Math.min(...chunks.map(({ left }) => left))]);
}

function describe([total, under, missing, failuresLeft]: readonly (number | bigint | undefined)[]): string {
  return `${total} chunks, ${under} unprotected, ${missing} unreadable, ${failuresLeft} failures left`;
}
